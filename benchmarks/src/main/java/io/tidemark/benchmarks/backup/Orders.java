// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.backup;

import io.tidemark.benchmarks.load.JsonValues;
import io.tidemark.benchmarks.load.ProducerSettings;
import io.tidemark.benchmarks.load.TopicSpec;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/** Writes JSON records of about 1 KiB. They repeat only every 16 MB, far beyond the reach of a chunk's compression. */
final class Orders implements AutoCloseable {
    private static final int BATCH_BYTES = 64 << 10;
    private static final int RECORDS_PER_BATCH = 60;
    private static final int DISTINCT = 16_381;

    private final byte[][] values = new byte[DISTINCT][];
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final Producer producer;
    private long sent;

    Orders(String bootstrap) {
        Random random = new Random(1);
        Arrays.setAll(values, id -> JsonValues.order(id, random));
        Map<String, String> settings = new TreeMap<>(new ProducerSettings(BATCH_BYTES, 5).values());
        settings.put("bootstrap.servers", bootstrap);
        producer = Producer.create(new ClientConfig(settings));
    }

    /** Writes full batches to the partitions in turn. Returns the number of records once all are acknowledged. */
    long fill(TopicSpec topic, long bytes) {
        long records = 0;
        for (long written = 0; written < bytes; records++) {
            written += send(topic, records / RECORDS_PER_BATCH);
        }
        flush();
        return records;
    }

    /** Writes single records to the partitions in turn. */
    void scatter(TopicSpec topic, int records) {
        for (int i = 0; i < records; i++) {
            send(topic, sent);
        }
    }

    void flush() {
        producer.flush();
        if (failure.get() != null) {
            throw new IllegalStateException("a write failed", failure.get());
        }
    }

    @Override
    public void close() {
        producer.close();
    }

    private int send(TopicSpec topic, long turn) {
        byte[] value = values[(int) (sent++ % DISTINCT)];
        OptionalInt partition = OptionalInt.of((int) (turn % topic.partitionCount()));
        producer.send(new ProducerRecord(topic.name(), partition, OptionalLong.empty(), null, value, List.of()))
                .exceptionally(cause -> {
                    failure.set(cause);
                    return null;
                });
        return value.length;
    }
}
