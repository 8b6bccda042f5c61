// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import io.tidemark.v1.OffsetGap;
import io.tidemark.v1.SkippedOffsets;
import io.tidemark.v1.TopicStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The rules for the offsets that a failover or a restore skips. A list of gaps is oldest first. */
public final class OffsetGaps {
    /** The topic config that gives the size of a gap. */
    public static final String CONFIG = "fork.offset.gap";

    /** The config's default, which depends on the topic. */
    public static final String AUTO = "auto";

    /** The size for a changelog of Kafka Streams. */
    public static final long CHANGELOG_SIZE = 1_000_000_000;

    /** The largest value of the config. */
    public static final long SIZE_MAX = 100_000_000_000L;

    /** Limits the placeholders that a leader appends at once to 32,769. */
    public static final long RESUME_MAX = 1L << 46;

    /** Leaves room for three restores that a standby has missed, and for what its source wrote. */
    private static final int FIRST_LANE = 4;

    private static final int LANES = 32;
    private static final int COUNT_MAX = 8;
    private static final int BYTES_MAX = 128 << 10;

    private OffsetGaps() {}

    /** The offsets that a topic skips, given a valid value of its config. Only the name tells a changelog: a join's is not compacted. */
    public static long size(String topic, String config) {
        if (!config.equals(AUTO)) {
            return Long.parseLong(config);
        }
        return topic.endsWith("-changelog") ? CHANGELOG_SIZE : 0;
    }

    /**
     * The offsets that a failover in this cluster skips. A restore skips the size once, and other clusters most likely skip at least two
     * sizes more or less, so histories that do not know of each other get different offsets. The quorum replays this: it must not change.
     */
    public static long failoverSpan(String clusterId, long size) {
        return size * (FIRST_LANE + 2L * Math.floorMod(clusterId.hashCode(), LANES));
    }

    /** Where a new gap of a partition ends, given the highest end that its old history is known to have reached. */
    public static long nextResumeOffset(List<OffsetGap> earlier, int partition, long oldEnd, long span) {
        long known = Math.max(oldEnd, resumeOffset(earlier, partition));
        return Math.min(RESUME_MAX - span, known) + span;
    }

    /** The sequence of the gap that follows these. */
    public static long nextSequence(List<OffsetGap> earlier) {
        return earlier.isEmpty() ? 1 : earlier.get(earlier.size() - 1).getSequence() + 1;
    }

    /** The lowest offset that a new record may get; 0 without a gap. */
    public static long resumeOffset(List<OffsetGap> gaps, int partition) {
        long highest = 0;
        for (OffsetGap gap : gaps) {
            highest = Math.max(highest, resumeOffset(gap, partition));
        }
        return highest;
    }

    /** Where one gap ends; -1 if that is unknown, or if the partition was added later. */
    public static long resumeOffset(OffsetGap gap, int partition) {
        return partition >= 0 && partition < gap.getResumeOffsetsCount() ? gap.getResumeOffsets(partition) : -1;
    }

    /** Whether a reader's next offset shows that it may have read lost records. */
    public static boolean isStale(List<OffsetGap> gaps, int partition, long position) {
        return gaps.stream()
                .anyMatch(gap -> position < resumeOffset(gap, partition) && position > gap.getCommonEnds(partition));
    }

    /** The ranges without records that end above an offset, highest first. They do not overlap. */
    public static List<SkippedOffsets> skipped(List<OffsetGap> gaps, int partition, long fromOffset) {
        List<SkippedOffsets> ranges = new ArrayList<>();
        long limit = Long.MAX_VALUE;
        for (int i = gaps.size() - 1; i >= 0; i--) {
            long end = resumeOffset(gaps.get(i), partition);
            // A log that ended below an earlier gap's resume offset may be from before that gap.
            if (end > Math.max(0, fromOffset)
                    && end <= limit
                    && end > gaps.get(i).getStartOffsets(partition)) {
                limit = gaps.get(i).getStartOffsets(partition);
                ranges.add(SkippedOffsets.newBuilder()
                        .setStartOffset(limit)
                        .setEndOffset(end)
                        .build());
            }
        }
        return ranges;
    }

    /** How many offsets from one up to another lie in the ranges. */
    public static long count(List<SkippedOffsets> ranges, long fromOffset, long toOffset) {
        return ranges.stream()
                .mapToLong(range -> Math.max(
                        0, Math.min(toOffset, range.getEndOffset()) - Math.max(fromOffset, range.getStartOffset())))
                .sum();
    }

    /** How many offsets of a partition from one up to another its gaps skip. */
    public static long count(TopicStatus status, int partition, long fromOffset, long toOffset) {
        return status.getGapsCount() == 0
                ? 0
                : count(skipped(status.getGapsList(), partition, fromOffset), fromOffset, toOffset);
    }

    /** The gap that the topic's last promotion has left, or is about to leave. */
    public static Optional<OffsetGap> ofLastFork(TopicStatus status) {
        int forks = status.getForksCount();
        return status.getGapsList().stream()
                .filter(gap -> forks > 0
                        && gap.getLeaderEpoch() == status.getForks(forks - 1).getLeaderEpoch())
                .reduce((earlier, later) -> later);
    }

    /** A topic's gaps once it has taken newer ones, which replace its own from their first sequence on. */
    public static List<OffsetGap> merged(List<OffsetGap> own, List<OffsetGap> newer) {
        long first = newer.isEmpty() ? Long.MAX_VALUE : newer.get(0).getSequence();
        List<OffsetGap> all = Stream.concat(own.stream().filter(gap -> gap.getSequence() < first), newer.stream())
                .toList();
        int from = Math.max(0, all.size() - COUNT_MAX);
        while (from < all.size() - 1 && bytes(all.subList(from, all.size())) > BYTES_MAX) {
            from++;
        }
        return all.subList(from, all.size());
    }

    private static long bytes(List<OffsetGap> gaps) {
        return gaps.stream().mapToLong(OffsetGap::getSerializedSize).sum();
    }

    /** Whether a list from another cluster or a client can be stored. */
    public static boolean isValid(List<OffsetGap> gaps) {
        long previous = 0;
        for (OffsetGap gap : gaps) {
            if (gap.getSequence() <= previous
                    || gap.getSequence() > Integer.MAX_VALUE
                    || gap.getSize() < 0
                    || gap.getSize() > SIZE_MAX
                    || gap.getCommonEndsCount() != gap.getResumeOffsetsCount()
                    || gap.getStartOffsetsCount() != gap.getResumeOffsetsCount()
                    || gap.getResumeOffsetsList().stream().anyMatch(offset -> offset > RESUME_MAX)) {
                return false;
            }
            previous = gap.getSequence();
        }
        return true;
    }
}
