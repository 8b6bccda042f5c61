// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.move;

import io.tidemark.client.admin.Admin;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.List;

/** A partition that moves, or has been asked to. */
public record Move(String topic, int partition, PartitionRecord record) {
    /** The reassignments in progress. */
    public static List<Move> underWay(Admin admin) {
        List<Move> moves = new ArrayList<>();
        for (TopicDescription topic : admin.describeTopics(List.of())) {
            for (PartitionRecord record : topic.getPartitionsList()) {
                if (record.getAddingCount() > 0 || record.getRemovingCount() > 0) {
                    moves.add(new Move(topic.getName(), record.getPartition(), record));
                }
            }
        }
        return moves;
    }

    /** How many of the replicas that come are in sync. */
    long caughtUp() {
        return record.getAddingList().stream()
                .filter(record.getIsrList()::contains)
                .count();
    }

    /** The brokers that keep the move from completing: the new replicas or, once those are in sync, the ones that stay. */
    List<Integer> awaited() {
        List<Integer> absent = record.getReplicasList().stream()
                .filter(id -> !record.getIsrList().contains(id)
                        && !record.getRemovingList().contains(id))
                .toList();
        List<Integer> added =
                absent.stream().filter(record.getAddingList()::contains).toList();
        boolean isComplete = record.getAddingCount() == 0 && record.getRemovingCount() == 0;
        return isComplete ? List.of() : added.isEmpty() ? absent : added;
    }

    /** What the move waits for, and why. */
    String waitsFor() {
        List<Integer> awaited = awaited();
        if (awaited.isEmpty()) {
            return "replicas in as many racks as min.insync.racks requires; choose other brokers";
        }
        String joining = "brokers " + awaited + " to join the ISR";
        if (caughtUp() < record.getAddingCount()) {
            return joining;
        }
        if (record.getAddingCount() < record.getRemovingCount()) {
            return joining + ", because the replication factor falls";
        }
        return joining + ", because the remaining ISR would be below min.insync.replicas or min.insync.racks";
    }
}
