// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation.invariants;

import io.tidemark.chaos.simulation.cluster.SimBroker;
import io.tidemark.chaos.simulation.cluster.SimProcess;
import io.tidemark.chaos.simulation.cluster.Stage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;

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
