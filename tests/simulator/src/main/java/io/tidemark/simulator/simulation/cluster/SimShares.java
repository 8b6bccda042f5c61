// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.engine.group.share.ShareSettings;
import io.tidemark.engine.memory.Account;
import io.tidemark.engine.request.share.MetadataBarrier;
import io.tidemark.engine.request.share.ShareNodeSettings;
import io.tidemark.engine.request.share.ShareParts;
import io.tidemark.engine.request.share.ShareRequests;
import io.tidemark.engine.runtime.coordinator.CoordinatorThread;
import io.tidemark.engine.runtime.coordinator.GroupHost;
import io.tidemark.engine.runtime.coordinator.TransactionPeers;
import io.tidemark.metadata.image.ClusterImage;
import java.util.List;
import java.util.Map;

/** The share groups of a run with a queue, and the production request layer that serves them. */
public final class SimShares {
    public static final String DEAD_LETTERS = "dlq.queue";

    /** Reads committed records, and has dead letters. */
    public static final String CAREFUL = "careful";

    /** Reads uncommitted records. */
    public static final String EAGER = "eager";

    /** Has one worker, which runs the Java client's sessions. */
    public static final String LONE = "lone";

    public static final int LOCK_MS = 1_200;
    public static final int DELIVERY_LIMIT = 3;

    /** With a start that skips records, a leader must make sure that it has the group's current config. */
    private static final Map<String, String> STARTS_AT_LATEST = Map.of("group.share.auto.offset.reset", "latest");

    private SimShares() {}

    static ShareRequests start(SimBroker broker, GroupHost groups, TransactionPeers peers) {
        Prng prng = broker.machine().prng();
        SimRequests requests = broker.requests();
        ShareRequests shares = new ShareRequests(new ShareParts(
                new ShareNodeSettings(100, 100, "dlq.", false, false, SimShares::settingsOf),
                broker.node(),
                new CoordinatorThread(
                        new SimThread(broker, () -> prng.between(20, 300)),
                        broker.machine().clock()::monotonicMs),
                broker.machine().clock(),
                requests.path(),
                groups,
                requests.produce(),
                requests.topics(),
                peers,
                new MetadataBarrier(broker.metadata()),
                (author, name, configs) -> "is created by the run",
                new Account(1 << 20)));
        shares.start();
        return shares;
    }

    private static ShareSettings settingsOf(ClusterImage image, String groupId) {
        boolean isCareful = groupId.equals(CAREFUL);
        return new ShareSettings(
                groupId.equals(LONE)
                        ? ShareSettings.Start.EARLIEST
                        : ShareNodeSettings.inForce(image, groupId, STARTS_AT_LATEST, false)
                                .start(),
                isCareful,
                LOCK_MS,
                DELIVERY_LIMIT,
                isCareful ? 100 : 12,
                true,
                500,
                isCareful ? new ShareSettings.DeadLetterTopic(DEAD_LETTERS, true, List.of(), false) : null);
    }
}
