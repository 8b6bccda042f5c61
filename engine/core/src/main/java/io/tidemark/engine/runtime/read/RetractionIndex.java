// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.read;

import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A broker's retractions by partition. A topic is indexed again only when its own rows change. Thread-safe. */
public final class RetractionIndex {
    private volatile Indexed indexed = new Indexed(Map.of(), Map.of());

    private record Indexed(Map<String, Retraction> table, Map<UUID, Topic> topics) {}

    private record Topic(
            List<Retraction> rows,
            Map<Integer, HiddenRecords> hidden,
            Map<Integer, HiddenRecords> reinstated,
            Map<Integer, HiddenRecords> erased) {
        static final Topic NONE = of(List.of());

        static Topic of(List<Retraction> rows) {
            return new Topic(
                    rows,
                    byPartition(rows, row -> !row.getReinstated()),
                    byPartition(rows, Retraction::getReinstated),
                    byPartition(rows, Retraction::getErased));
        }

        private static Map<Integer, HiddenRecords> byPartition(List<Retraction> rows, Predicate<Retraction> isWanted) {
            return rows.stream()
                    .filter(isWanted)
                    .flatMap(row -> row.getSpansList().stream())
                    .collect(Collectors.groupingBy(
                            RetractedSpan::getPartition,
                            Collectors.collectingAndThen(Collectors.toList(), HiddenRecords::new)));
        }
    }

    /** The same object for as long as the topic's retractions stay the same. */
    public HiddenRecords of(ClusterImage image, PartitionKey key) {
        Topic topic = topic(image, key);
        return topic.hidden.isEmpty()
                ? HiddenRecords.NONE
                : topic.hidden.getOrDefault(key.partition(), HiddenRecords.NONE);
    }

    /** Those of them that not even a transfer gets. */
    public HiddenRecords erased(ClusterImage image, PartitionKey key) {
        return topic(image, key).erased.getOrDefault(key.partition(), HiddenRecords.NONE);
    }

    /** The records of some rows in one partition. */
    public static HiddenRecords recordsOf(List<Retraction> rows, int partition) {
        return new HiddenRecords(rows.stream()
                .flatMap(row -> row.getSpansList().stream())
                .filter(span -> span.getPartition() == partition)
                .toList());
    }

    /** What compaction must know of a partition's retractions. */
    public CompactionPolicy.Retracted forCompaction(ClusterImage image, PartitionKey key) {
        return new CompactionPolicy.Retracted(
                of(image, key), topic(image, key).reinstated.getOrDefault(key.partition(), HiddenRecords.NONE));
    }

    @SuppressWarnings("ReferenceEquality") // Images share a table until it changes.
    private Topic topic(ClusterImage image, PartitionKey key) {
        Map<String, Retraction> table = image.rows(Retractions.TABLE);
        Indexed known = indexed;
        return table.isEmpty() && known.table.isEmpty()
                ? Topic.NONE
                : (known.table == table ? known : index(table)).topics.getOrDefault(key.topicId(), Topic.NONE);
    }

    private synchronized Indexed index(Map<String, Retraction> table) {
        Map<UUID, Topic> topics = new HashMap<>();
        table.values().stream()
                .collect(Collectors.groupingBy(row -> Uuids.of(row.getTopicId())))
                .forEach((topicId, rows) -> {
                    Topic known = indexed.topics.get(topicId);
                    topics.put(topicId, known != null && known.rows.equals(rows) ? known : Topic.of(rows));
                });
        indexed = new Indexed(table, topics);
        return indexed;
    }
}
