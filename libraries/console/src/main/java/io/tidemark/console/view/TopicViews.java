// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import io.tidemark.client.TopicPartition;
import io.tidemark.console.http.Query;
import io.tidemark.console.source.ClusterSource;
import io.tidemark.console.source.DiskUsage;
import io.tidemark.console.source.OffsetRange;
import io.tidemark.console.source.Topology;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The list of topics, and one topic's summary, partitions and configuration. */
final class TopicViews {
    private enum Sort {
        NAME,
        SIZE,
        PARTITIONS,
        HEALTH
    }

    record Topic(
            String name,
            boolean internal,
            String mode,
            int partitions,
            int replicationFactor,
            int minIsr,
            PartitionRow.State state,
            @Nullable Long sizeBytes,
            @Nullable TierSizes tier) {}

    record Partition(
            PartitionRow placement,
            @Nullable OffsetRange range,
            @Nullable Long lastStableOffset,
            @Nullable Long sizeBytes,
            @Nullable TierSizes tier) {}

    record Config(String name, String value, String source, String documentation) {}

    private final ClusterSource source;

    TopicViews(ClusterSource source) {
        this.source = source;
    }

    Page<Topic> list(Query query) {
        Comparator<Topic> order =
                switch (query.choice("sort", Sort.NAME)) {
                    case NAME -> Comparator.comparing(Topic::internal);
                    case SIZE ->
                        Comparator.comparingLong((Topic topic) -> Objects.requireNonNullElse(topic.sizeBytes(), -1L))
                                .reversed();
                    case PARTITIONS ->
                        Comparator.comparingInt(Topic::partitions).reversed();
                    case HEALTH -> Comparator.comparing(Topic::state).reversed();
                };
        Topology topology = source.topology();
        DiskUsage usage = source.usage();
        return Page.of(
                topology.matching(query::matches)
                        .map(topic -> row(topic, usage))
                        .sorted(order)
                        .toList(),
                query);
    }

    Topic summary(Query query) {
        return row(source.topic(query.required("name")), source.usage());
    }

    Page<Partition> partitions(Query query) {
        String name = query.required("name");
        Page<PartitionRecord> page = Page.of(source.topic(name).getPartitionsList(), query);
        List<TopicPartition> keys = page.items().stream()
                .map(partition -> new TopicPartition(name, partition.getPartition()))
                .toList();
        // In this order, writes between the two lookups do not look like an open transaction.
        Map<TopicPartition, OffsetRange> ranges = source.uncommittedOffsets(keys.stream());
        Map<TopicPartition, OffsetRange> stableRanges = source.offsets(keys.stream());
        DiskUsage usage = source.usage();
        return page.map(partition -> {
            TopicPartition key = new TopicPartition(name, partition.getPartition());
            OffsetRange range = ranges.get(key);
            OffsetRange stable = stableRanges.get(key);
            return new Partition(
                    PartitionRow.of(name, partition),
                    range,
                    range == null || stable == null ? null : range.clamp(stable.end()),
                    usage.sizes().get(key),
                    TierSizes.of(name, List.of(partition), usage));
        });
    }

    List<Config> configs(Query query) {
        return source.admin().describeConfigs(query.required("name")).stream()
                .map(entry -> new Config(
                        entry.getName(),
                        entry.getValue(),
                        Values.label(entry.getSource(), "CONFIG_SOURCE_", "default"),
                        entry.getDocumentation()))
                .toList();
    }

    private static Topic row(TopicDescription topic, DiskUsage usage) {
        List<PartitionRecord> partitions = topic.getPartitionsList();
        return new Topic(
                topic.getName(),
                Topology.isInternal(topic.getName()),
                Values.label(topic.getStatus().getState(), "TOPIC_STATE_", "writable"),
                partitions.size(),
                partitions.stream()
                        .mapToInt(partition -> partition.getReplicasCount() - partition.getAddingCount())
                        .min()
                        .orElse(0),
                partitions.stream().mapToInt(PartitionRecord::getMinIsr).min().orElse(0),
                partitions.stream()
                        .map(PartitionRow.State::of)
                        .max(Comparator.naturalOrder())
                        .orElse(PartitionRow.State.IN_SYNC),
                usage.sizeOf(topic),
                TierSizes.of(topic.getName(), partitions, usage));
    }
}
