// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.read;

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
import java.util.stream.Collectors;

/** A broker's retractions by partition. A topic is indexed again only when its own rows change. Thread-safe. */
public final class RetractionIndex {
    private volatile Indexed indexed = new Indexed(Map.of(), Map.of());

    private record Indexed(Map<String, Retraction> table, Map<UUID, Topic> topics) {}

    private record Topic(List<Retraction> rows, Map<Integer, HiddenRecords> partitions) {
        static Topic of(List<Retraction> rows) {
            return new Topic(
                    rows,
                    rows.stream()
                            .flatMap(row -> row.getSpansList().stream())
                            .collect(Collectors.groupingBy(
                                    RetractedSpan::getPartition,
                                    Collectors.collectingAndThen(Collectors.toList(), HiddenRecords::new))));
        }
    }

    /** The same object for as long as the topic's retractions stay the same. */
    @SuppressWarnings("ReferenceEquality") // Images share a table until it changes.
    public HiddenRecords of(ClusterImage image, PartitionKey key) {
        Map<String, Retraction> table = image.rows(Retractions.TABLE);
        Indexed known = indexed;
        if (table.isEmpty() && known.table.isEmpty()) {
            return HiddenRecords.NONE;
        }
        Topic topic = (known.table == table ? known : index(table)).topics.get(key.topicId());
        return topic == null ? HiddenRecords.NONE : topic.partitions.getOrDefault(key.partition(), HiddenRecords.NONE);
    }

    private synchronized Indexed index(Map<String, Retraction> table) {
        Map<UUID, Topic> topics = new HashMap<>();
        table.values().stream()
                .filter(row -> !row.getReinstated())
                .collect(Collectors.groupingBy(row -> Uuids.of(row.getTopicId())))
                .forEach((topicId, rows) -> {
                    Topic known = indexed.topics.get(topicId);
                    topics.put(topicId, known != null && known.rows.equals(rows) ? known : Topic.of(rows));
                });
        indexed = new Indexed(table, topics);
        return indexed;
    }
}
