// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.IsolationLevel;
import io.tidemark.console.http.ApiException;
import io.tidemark.console.http.Query;
import io.tidemark.console.schema.RecordDecoder;
import io.tidemark.console.source.ClusterSource;
import io.tidemark.console.source.OffsetRange;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The routes that read records. Each takes {@code name}, and optionally {@code partition} and {@code isolation}. Thread-safe. */
public final class RecordRoutes {
    private static final int CONCURRENT_READS_MAX = 2;

    /** Long enough for the last step of a search that was cancelled. */
    private static final long WAIT_MS = 2_000;

    private final ClusterSource source;
    private final RecordDecoder decoder;
    private final Semaphore reads = new Semaphore(CONCURRENT_READS_MAX, true);

    public RecordRoutes(ClusterSource source, RecordDecoder decoder) {
        this.source = source;
        this.decoder = decoder;
    }

    public Map<String, Function<Query, Object>> byName() {
        return Map.of(
                "records",
                this::page,
                "search",
                query -> read(query, RecordSearch::step),
                "tail",
                query -> read(query, (selection, same) -> RecordTail.step(selection, same, source)),
                "record",
                query -> read(query, WholeRecord::show),
                "download",
                query -> read(query, WholeRecord::download));
    }

    /** See {@link RecordPages}. */
    public Object page(Query query) {
        return read(query, RecordPages::read);
    }

    private Object read(Query query, BiFunction<Selection, Query, Object> reader) {
        IsolationLevel isolation = query.choice("isolation", IsolationLevel.READ_COMMITTED);
        TopicDescription topic = source.topic(query.required("name"));
        List<PartitionRecord> wanted = query.has("partition")
                ? List.of(topic.getPartitions((int) query.number("partition", topic.getPartitionsCount() - 1L)))
                : topic.getPartitionsList();
        List<TopicPartition> online = wanted.stream()
                .filter(partition -> partition.getLeader() >= 0)
                .map(partition -> new TopicPartition(topic.getName(), partition.getPartition()))
                .toList();
        acquire();
        try (Consumer consumer = source.newConsumer(isolation)) {
            // In this order, writes between the two lookups do not look like an open transaction.
            Map<TopicPartition, OffsetRange> written =
                    isolation == IsolationLevel.READ_COMMITTED ? source.uncommittedOffsets(online.stream()) : Map.of();
            Map<TopicPartition, OffsetRange> logs = OffsetRange.lookUp(consumer, online);
            long held = logs.entrySet().stream()
                    .mapToLong(log -> Math.max(
                            0,
                            written.getOrDefault(log.getKey(), log.getValue()).end()
                                    - log.getValue().end()))
                    .sum();
            return reader.apply(new Selection(consumer, decoder, topic, logs, wanted.size(), held), query);
        } finally {
            reads.release();
        }
    }

    private void acquire() {
        try {
            if (reads.tryAcquire(WAIT_MS, TimeUnit.MILLISECONDS)) {
                return;
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
        throw new ApiException(ApiException.Kind.BUSY, "other records are still being read");
    }
}
