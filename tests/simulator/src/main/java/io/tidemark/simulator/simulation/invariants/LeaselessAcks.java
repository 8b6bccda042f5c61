// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimProcess;
import io.tidemark.simulator.simulation.cluster.Stage;

/** Counts the situations in which a leader without a lease acknowledged an acks=all write. */
public final class LeaselessAcks {
    public static final String QUORUM_DOWN = "acknowledged without a lease while the quorum is down";
    public static final String DEPOSED = "acknowledged without a lease by a deposed leader";
    public static final String AFTER_UNCLEAN = "acknowledged without a lease after an unclean election";

    private LeaselessAcks() {}

    static void note(Stage stage, SimBroker broker, PartitionKey key, int leaderEpoch) {
        PartitionImage metadata = stage.quorum().image().partition(key);
        if (broker.hasLease() || metadata == null) {
            return;
        }
        if (stage.quorum().voters().stream().allMatch(SimProcess::isPaused)) {
            stage.world().reached(QUORUM_DOWN);
        }
        if (metadata.leader() != broker.node()) {
            stage.world().reached(metadata.lastUncleanLeaderEpoch() > leaderEpoch ? AFTER_UNCLEAN : DEPOSED);
        }
    }
}
