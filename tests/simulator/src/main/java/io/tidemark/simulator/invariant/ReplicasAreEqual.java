// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import io.tidemark.simulator.history.Membership;
import io.tidemark.simulator.history.ReplicaLog;
import io.tidemark.simulator.history.RunRecord;
import io.tidemark.simulator.history.StoredBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Once the cluster is idle, a partition's replicas hold identical batches, leader epochs and bytes over their common offset
 * range, and every broker that must hold the partition has a log. This includes compacted topics: no segment rolls during a
 * run, and the active segment is never compacted.
 */
public final class ReplicasAreEqual implements RunInvariant {
    /** Stateless. */
    public ReplicasAreEqual() {}

    @Override
    public List<String> violations(RunRecord run) {
        Map<String, List<ReplicaLog>> byPartition = new TreeMap<>();
        run.rest().logs().forEach(log -> byPartition
                .computeIfAbsent(log.topic() + "-" + log.partition(), unused -> new ArrayList<>())
                .add(log));
        List<String> found = new ArrayList<>();
        byPartition.values().forEach(logs -> logs.subList(1, logs.size())
                .forEach(other -> compare(logs.get(0), other, found)));
        for (Membership membership : run.rest().members()) {
            for (int nodeId : membership.holders()) {
                if (run.rest().log(membership, nodeId).isEmpty()) {
                    found.add("node " + nodeId + " has no log to compare: " + membership);
                }
            }
        }
        return found;
    }

    private static void compare(ReplicaLog one, ReplicaLog other, List<String> found) {
        long from = Math.max(one.startOffset(), other.startOffset());
        long to = Math.min(one.endOffset(), other.endOffset());
        Map<Long, StoredBatch> batches = within(one, from, to);
        Map<Long, StoredBatch> others = within(other, from, to);
        String who = "nodes " + one.nodeId() + " and " + other.nodeId() + " differ in " + one.topic() + "-"
                + one.partition();
        batches.forEach((baseOffset, batch) -> {
            StoredBatch same = others.remove(baseOffset);
            if (!batch.equals(same)) {
                found.add(who + ": " + batch + " and " + same);
            }
        });
        others.values().forEach(batch -> found.add(who + ": nothing and " + batch));
    }

    private static Map<Long, StoredBatch> within(ReplicaLog log, long from, long to) {
        Map<Long, StoredBatch> batches = new HashMap<>();
        for (StoredBatch batch : log.batches()) {
            if (batch.endOffset() > from && batch.baseOffset() < to) {
                batches.put(batch.baseOffset(), batch);
            }
        }
        return batches;
    }
}
