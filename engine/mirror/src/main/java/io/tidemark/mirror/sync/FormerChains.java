// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.TopicAlteration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Ends the chain of a copy whose source topic is no longer a mirror. What that mirror delayed may be copied long after its promotion,
 * so the copy must first pass the time at which the link saw the promotion. Not thread-safe.
 */
public final class FormerChains {
    /** How far the source's clocks may be ahead of this cluster's. */
    private static final long SOURCE_AHEAD_MS = 2_000;

    /** When each chained copy's source was first listed as an original; one entry for each such copy. */
    private final Map<UUID, Long> promotedMs = new TreeMap<>();

    /** Takes a synchronization that has copied the group offsets. Returns the changes that leave a copy with its one origin. */
    public List<TopicAlteration> ended(TopicSync sync, Supplier<List<MirrorPartitionStatus>> partitions, long wallMs) {
        List<TopicImage> waiting = sync.followed().stream()
                .filter(pair -> pair.local().status().getOriginsCount() > 1
                        && pair.source().originClusterIds().isEmpty()
                        && !pair.lacksPartitions())
                .map(TopicSync.Pair::local)
                .toList();
        promotedMs.keySet().retainAll(waiting.stream().map(TopicImage::topicId).collect(Collectors.toSet()));
        if (waiting.isEmpty()) {
            return List.of();
        }
        Map<String, Long> keptMs = partitions.get().stream()
                .collect(Collectors.toMap(
                        MirrorPartitionStatus::getTopic, MirrorPartitionStatus::getKeptUntilMs, Math::min));
        List<TopicAlteration> changes = new ArrayList<>();
        for (TopicImage copy : waiting) {
            long sinceMs = promotedMs.computeIfAbsent(copy.topicId(), id -> wallMs);
            if (keptMs.getOrDefault(copy.name(), 0L) > sinceMs + SOURCE_AHEAD_MS) {
                changes.add(TopicAlteration.newBuilder()
                        .setTopicId(Uuids.toBytes(copy.topicId()))
                        .addOrigins(copy.status().getOrigins(0))
                        .build());
            }
        }
        return changes;
    }
}
