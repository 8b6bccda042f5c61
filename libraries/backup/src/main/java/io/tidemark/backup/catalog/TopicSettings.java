// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import io.tidemark.v1.OffsetGap;
import io.tidemark.wire.ReservedNames;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A topic's definition.
 *
 * @param configs the configs set on the topic
 * @param inheritedConfigs the cluster-wide and broker defaults that replaced the built-in ones
 * @param readOnly true or null, so that the format omits it for a writable topic
 * @param mirror true for a topic that a link is copying, and otherwise null
 * @param truncatedMs when an incremental failback last truncated the topic, or null
 * @param groupsHidden true if ACLs kept the group offsets from the backup, and otherwise null
 * @param topicsHidden true if ACLs may have kept other topics from the backup, and otherwise null
 * @param failoversMs in order, when each link last took the topic's writes to its cluster in a failover; null if none has
 * @param fencedSinceMs the first of those failovers that still keeps the topic read-only and has had no failback, or null
 * @param offsetGaps the offsets that failovers and restores have skipped, oldest first; null if none has
 */
public record TopicSettings(
        String name,
        int partitionCount,
        int replicationFactor,
        Map<String, String> configs,
        Map<String, String> inheritedConfigs,
        @Nullable Boolean readOnly,
        @Nullable Boolean mirror,
        @Nullable Long truncatedMs,
        @Nullable Boolean groupsHidden,
        @Nullable Boolean topicsHidden,
        @Nullable List<Long> failoversMs,
        @Nullable Long fencedSinceMs,
        @Nullable List<SkippedRanges> offsetGaps) {
    /**
     * One offset gap. Each list has an offset by partition, as in the cluster's {@code OffsetGap}.
     *
     * @param addedResumeOffset for the partitions beyond those; null if they have no gap
     */
    public record SkippedRanges(
            long size,
            List<Long> commonEnds,
            List<Long> startOffsets,
            List<Long> resumeOffsets,
            @Nullable Long addedResumeOffset) {}

    /** The internal topic of committed group offsets, which every backup includes. */
    public static final String GROUP_OFFSETS = ReservedNames.OFFSETS_TOPIC;

    public TopicSettings {
        configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
        inheritedConfigs = Collections.unmodifiableSortedMap(new TreeMap<>(inheritedConfigs));
        readOnly = Boolean.TRUE.equals(readOnly) ? Boolean.TRUE : null;
        mirror = Boolean.TRUE.equals(mirror) ? Boolean.TRUE : null;
        groupsHidden = Boolean.TRUE.equals(groupsHidden) ? Boolean.TRUE : null;
        topicsHidden = Boolean.TRUE.equals(topicsHidden) ? Boolean.TRUE : null;
        failoversMs = failoversMs == null || failoversMs.isEmpty() ? null : List.copyOf(failoversMs);
        offsetGaps = offsetGaps == null || offsetGaps.isEmpty() ? null : List.copyOf(offsetGaps);
    }

    /** A config's effective value; nothing if the built-in default applied. */
    public Optional<String> effective(String config) {
        return Optional.ofNullable(configs.getOrDefault(config, inheritedConfigs.get(config)));
    }

    /** The {@link #offsetGaps} as the cluster has them, without their sequences. */
    public List<OffsetGap> gaps() {
        return Objects.requireNonNullElse(offsetGaps, List.<SkippedRanges>of()).stream()
                .map(stored -> OffsetGap.newBuilder()
                        .setSize(stored.size())
                        .addAllCommonEnds(stored.commonEnds())
                        .addAllStartOffsets(stored.startOffsets())
                        .addAllResumeOffsets(stored.resumeOffsets())
                        .setAddedResumeOffset(Objects.requireNonNullElse(stored.addedResumeOffset(), 0L))
                        .build())
                .toList();
    }

    /** Whether the effective cleanup policy includes compaction. */
    public boolean isCompacted() {
        return effective("cleanup.policy").orElse("").contains("compact");
    }
}
