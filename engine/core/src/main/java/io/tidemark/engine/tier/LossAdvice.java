// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.v1.TierContent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Says where the records of lost objects are, and what to do. Brokers and {@code tier verify} give the same advice. */
public final class LossAdvice {
    private LossAdvice() {}

    /** A broker's disk has these of the lost offsets. */
    public record Disk(int broker, long startOffset, long endOffset) {}

    /**
     * The advice for a range of lost offsets.
     *
     * @param disk null if no broker is known to have any of them
     * @param unknown the replicas that have not reported their disks
     */
    public static String of(long startOffset, long endOffset, @Nullable Disk disk, List<Integer> unknown) {
        List<String> parts = new ArrayList<>();
        long lostEndOffset = disk == null ? endOffset : disk.startOffset;
        if (startOffset < lostEndOffset) {
            parts.add("offsets " + startOffset + " to " + (lostEndOffset - 1) + " are on no disk"
                    + (unknown.isEmpty()
                            ? "; put the objects back, or restore a backup under another name"
                            : ", unless broker(s) " + unknown + " have them; start those brokers with their disks, and"
                                    + " they upload what they have"));
        }
        if (disk != null) {
            parts.add("broker " + disk.broker + " still has offsets " + disk.startOffset + " to " + (disk.endOffset - 1)
                    + " on disk, and keeps them until they are uploaded again; do not trim the partition, and let that"
                    + " broker lead it if reads of them keep failing");
        }
        return String.join("; ", parts);
    }

    /**
     * The advice of a leader whose uploads have stopped. A trim is offered only for offsets that no replica has.
     *
     * @param followerStarts the first offset on each follower's disk; -1 if it is unknown
     */
    public static String ofLeader(TierContent content, long localStartOffset, SortedMap<Integer, Long> followerStarts) {
        long startOffset = content.getStartOffset();
        if (localStartOffset <= startOffset) {
            return "the leader's disk has all offsets, and uploads them again";
        }
        List<Integer> unknown = followerStarts.keySet().stream()
                .filter(broker -> followerStarts.getOrDefault(broker, -1L) < 0)
                .toList();
        Disk fullest = followerStarts.entrySet().stream()
                .filter(start -> start.getValue() >= 0 && start.getValue() < localStartOffset)
                .min(Map.Entry.comparingByValue())
                .map(start -> new Disk(start.getKey(), Math.max(startOffset, start.getValue()), localStartOffset))
                .orElse(null);
        String advice = of(startOffset, localStartOffset, fullest, unknown);
        return fullest != null || !unknown.isEmpty()
                ? advice
                : advice + ", or give all of those offsets up with 'tidemark topic trim --partition N --before "
                        + localStartOffset + "'";
    }
}
