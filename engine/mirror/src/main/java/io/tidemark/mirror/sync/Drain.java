// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING;

import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.PartitionRecord;
import java.util.List;
import java.util.Map;

/** Decides whether a switchover can promote without loss. Log ends are given by source topic and partition number. */
public final class Drain {
    private Drain() {}

    /** What the first source partition without a final log end is waiting for; empty if all have one. */
    public static String unsealed(Map<String, List<Long>> sourceEnds) {
        return sourceEnds.entrySet().stream()
                .filter(topic -> topic.getValue().contains(-1L))
                .map(topic -> "the in-sync replicas of source partition " + topic.getKey() + "-"
                        + topic.getValue().indexOf(-1L) + " to confirm its log end, or its open transactions to end")
                .findFirst()
                .orElse("");
    }

    /**
     * Whether a listing of the source's groups can be trusted. It omits the groups whose coordinator is offline or moving.
     *
     * @param before the partitions of the source's offsets topic before the listing
     * @param after the same partitions afterwards
     */
    public static boolean coordinatorsWereStable(List<PartitionRecord> before, List<PartitionRecord> after) {
        return after.stream().allMatch(partition -> partition.getLeader() >= 0)
                && leaderEpochs(before).equals(leaderEpochs(after));
    }

    private static List<Integer> leaderEpochs(List<PartitionRecord> partitions) {
        return partitions.stream().map(PartitionRecord::getLeaderEpoch).toList();
    }

    /** What the switchover is waiting for; empty if every partition has committed exactly the source's log. */
    public static String waitingFor(Map<String, List<Long>> sourceEnds, List<MirrorPartitionStatus> partitions) {
        String unsealed = unsealed(sourceEnds);
        if (!unsealed.isEmpty()) {
            return unsealed;
        }
        int drained = 0;
        for (MirrorPartitionStatus partition : partitions) {
            List<Long> ends = sourceEnds.getOrDefault(partition.getSourceTopic(), List.of());
            if (partition.getPartition() < ends.size()) {
                if (partition.getState() != MIRROR_PARTITION_STATE_COPYING
                        || partition.getEndOffset() != ends.get(partition.getPartition())) {
                    return "partition " + partition.getTopic() + "-" + partition.getPartition()
                            + " to reach the end of the source"
                            + (partition.getMessage().isEmpty() ? "" : ": " + partition.getMessage());
                }
                if (partition.getBeyondCut()) {
                    return "the last transactions in " + partition.getTopic() + "-" + partition.getPartition()
                            + " to be copied with their group offsets";
                }
                drained++;
            }
        }
        return drained == sourceEnds.values().stream().mapToInt(List::size).sum() ? "" : "new partitions to be created";
    }
}
