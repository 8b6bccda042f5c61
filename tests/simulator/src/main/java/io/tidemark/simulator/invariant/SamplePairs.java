// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import io.tidemark.simulator.history.NodeSample;
import io.tidemark.simulator.history.PartitionSample;
import io.tidemark.simulator.history.RunRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/** Compares what a replica reports with what it reported before in the same incarnation of its node. */
final class SamplePairs {
    private record Replica(int nodeId, long brokerEpoch, int partition) {}

    /** Consecutive samples of a replica, with the time of the later one. */
    record Pair(int nodeId, long timeNanos, PartitionSample before, PartitionSample after) {
        String described(String what) {
            return what + " on node " + nodeId + ": " + before + " then " + after;
        }
    }

    private SamplePairs() {}

    /** Describes each pair of consecutive samples for which {@code isBad} holds, given the earlier and the later one. */
    static List<String> where(RunRecord run, String what, BiPredicate<PartitionSample, PartitionSample> isBad) {
        return matching(run, isBad).stream().map(pair -> pair.described(what)).toList();
    }

    /** The pairs for which {@code isBad} holds, in time order. */
    static List<Pair> matching(RunRecord run, BiPredicate<PartitionSample, PartitionSample> isBad) {
        Map<Replica, PartitionSample> last = new HashMap<>();
        List<Pair> found = new ArrayList<>();
        for (NodeSample sample : run.samples()) {
            forgetGone(sample, last);
            for (PartitionSample partition : sample.partitions()) {
                if (partition.isOffline()) {
                    continue; // An offline replica has no state to compare.
                }
                Replica replica = new Replica(sample.nodeId(), sample.brokerEpoch(), partition.partition());
                PartitionSample before = last.put(replica, partition);
                if (before != null && sample.brokerEpoch() >= 0 && isBad.test(before, partition)) {
                    found.add(new Pair(sample.nodeId(), sample.timeNanos(), before, partition));
                }
            }
        }
        return found;
    }

    /** Forgets replicas that the node no longer hosts, so that one assigned to it again starts without history. */
    private static void forgetGone(NodeSample sample, Map<Replica, PartitionSample> last) {
        last.keySet()
                .removeIf(replica -> replica.nodeId() == sample.nodeId()
                        && sample.partitions().stream().noneMatch(now -> now.partition() == replica.partition()));
    }
}
