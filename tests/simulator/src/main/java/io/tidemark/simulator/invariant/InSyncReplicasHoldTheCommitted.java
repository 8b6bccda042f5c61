// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import io.tidemark.simulator.history.NodeSample;
import io.tidemark.simulator.history.PartitionSample;
import io.tidemark.simulator.history.RunRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Every ISR member holds all records below the leader's high watermark (I8). If a follower was in sync when its leader
 * reported a high watermark, and keeps running in the same leader epoch, later samples of its log reach that offset.
 */
public final class InSyncReplicasHoldTheCommitted implements RunInvariant {
    /** The maximum delay between a sample's timestamp and the response that it contains. */
    private static final long ANSWER_NANOS = 1_000_000_000L;

    private record TimedSample(long timeNanos, PartitionSample sample) {}

    private record Replica(int nodeId, int partition) {}

    /** Stateless. */
    public InSyncReplicasHoldTheCommitted() {}

    @Override
    public List<String> violations(RunRecord run) {
        Map<Integer, List<TimedSample>> leaders = new HashMap<>();
        Map<Replica, NodeSample> firstOfLife = new HashMap<>();
        List<String> found = new ArrayList<>();
        for (NodeSample sample : run.samples()) {
            for (PartitionSample partition : sample.partitions()) {
                NodeSample first = firstOfLife.merge(
                        new Replica(sample.nodeId(), partition.partition()),
                        sample,
                        (before, now) -> before.brokerEpoch() == now.brokerEpoch() ? before : now);
                if (partition.isLeader()) {
                    leaders.computeIfAbsent(partition.partition(), unused -> new ArrayList<>())
                            .add(new TimedSample(sample.timeNanos(), partition));
                } else if (partition.role().equals("FOLLOWER")) {
                    TimedSample reported =
                            latest(leaders.getOrDefault(partition.partition(), List.of()), sample, partition);
                    if (reported != null
                            && first.timeNanos() <= reported.timeNanos()
                            && lacks(partition, reported.sample())) {
                        found.add("node " + sample.nodeId() + " was in sync but lacks what is committed: " + partition
                                + ", earlier " + reported.sample());
                    }
                }
            }
        }
        return found;
    }

    private static boolean lacks(PartitionSample follower, PartitionSample leader) {
        return follower.offsets().logEnd() < leader.offsets().highWatermark();
    }

    /**
     * Returns the last leader sample that certainly precedes the follower's sample. It is null unless that sample is from
     * the follower's leader epoch and lists the follower in the ISR.
     */
    private static @Nullable TimedSample latest(
            List<TimedSample> leaders, NodeSample sample, PartitionSample follower) {
        for (int i = leaders.size() - 1; i >= 0; i--) {
            TimedSample reported = leaders.get(i);
            if (reported.timeNanos() + ANSWER_NANOS < sample.timeNanos()) {
                boolean isOfThisEpoch = reported.sample().leaderEpoch() == follower.leaderEpoch();
                return isOfThisEpoch && reported.sample().isr().contains(sample.nodeId()) ? reported : null;
            }
        }
        return null;
    }
}
