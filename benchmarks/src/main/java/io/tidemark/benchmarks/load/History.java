// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** One large tiered partition whose records have their offsets as numbers. */
final class History {
    static final int VALUE_BYTES = 1024;

    private static final int MIN_MIB = 32;
    private static final long MAX_SEGMENT_BYTES = 256 << 20;
    private static final int LOCAL_SEGMENTS = 2;
    /** Limits the nodes' disk use while the uploads trail the load. */
    private static final int BACKLOG_SEGMENTS = 8;

    private static final Duration UPLOADS_SETTLED = Duration.ofSeconds(2);
    private static final int SAMPLES = 10;
    private static final int SAMPLE_RECORDS = 500;
    private static final Duration POLL = Duration.ofMillis(50);

    private final NumberedValues values = new NumberedValues(VALUE_BYTES);
    private final TopicSpec topic;
    private final int count;
    private final int segmentRecords;

    History(String name, int mib) {
        if (mib < MIN_MIB) {
            throw new IllegalArgumentException("--tier-mib must be at least " + MIN_MIB);
        }
        long bytes = (long) mib << 20;
        long segmentBytes = Math.min(MAX_SEGMENT_BYTES, bytes / 16);
        count = Math.toIntExact(bytes / VALUE_BYTES);
        segmentRecords = (int) (segmentBytes / VALUE_BYTES);
        topic = new TopicSpec(
                name,
                1,
                Map.of(
                        "remote.storage.enable", "true",
                        "segment.bytes", String.valueOf(segmentBytes),
                        "local.retention.bytes", String.valueOf(LOCAL_SEGMENTS * segmentBytes)));
    }

    TopicSpec topic() {
        return topic;
    }

    int count() {
        return count;
    }

    /** Writes the records, and returns the leader's local start once the uploads and local retention have caught up. */
    long load(LogSystem system, KafkaClients clients) throws InterruptedException {
        try (LoadProducer producer = system.producer(SteadyScenario.TUNED)) {
            values.write(producer, topic, 0, 1);
            for (int from = 1; from < count; from += segmentRecords) {
                awaitLocalStart(clients, from - BACKLOG_SEGMENTS * segmentRecords);
                values.write(producer, topic, from, Math.min(count, from + segmentRecords));
            }
        }
        clients.requireCount(topic, count);
        awaitLocalStart(clients, count - (LOCAL_SEGMENTS + 2) * segmentRecords);
        long uploaded = -1;
        for (long now = uploaded(clients); now != uploaded; now = uploaded(clients)) {
            uploaded = now;
            TimeUnit.NANOSECONDS.sleep(UPLOADS_SETTLED.toNanos());
        }
        return clients.offsets(topic, OffsetSpec.earliestLocal());
    }

    private long uploaded(KafkaClients clients) throws InterruptedException {
        return clients.offsets(topic, OffsetSpec.latestTiered());
    }

    private void awaitLocalStart(KafkaClients clients, long offset) throws InterruptedException {
        Waiting.until(
                "the upload and local deletion of " + topic.name() + " up to offset " + offset,
                RunTimes.LIMIT,
                () -> offset <= 0 || clients.offsets(topic, OffsetSpec.earliestLocal()) >= offset);
    }

    /** Throws unless a topic has all the offsets, and the right records at evenly spread places that include both ends. */
    void check(KafkaClients clients, String name) throws InterruptedException {
        clients.requireCount(new TopicSpec(name, 1), count);
        for (long i = 0; i < SAMPLES; i++) {
            long from = i * (count - SAMPLE_RECORDS) / (SAMPLES - 1);
            try (Reader reader = new Reader(clients, name, from)) {
                while (reader.next < from + SAMPLE_RECORDS) {
                    reader.read();
                }
            }
        }
    }

    Reader reader(KafkaClients clients, long from) {
        return new Reader(clients, topic.name(), from);
    }

    /** A consumer with default fetch sizes that checks the order and the bytes of all that it reads. */
    final class Reader implements AutoCloseable {
        private final KafkaConsumer<byte[], byte[]> consumer;
        private final TopicPartition partition;
        private long next;

        private Reader(KafkaClients clients, String name, long from) {
            consumer = clients.consumer(Map.of("auto.offset.reset", "none"));
            partition = new TopicPartition(name, 0);
            consumer.assign(List.of(partition));
            seek(from);
        }

        void seek(long offset) {
            consumer.seek(partition, offset);
            next = offset;
        }

        long position() {
            return next;
        }

        /** Returns how many records it has read, which is at least one. */
        int read() {
            long startNanos = System.nanoTime();
            while (System.nanoTime() - startNanos < RunTimes.LIMIT.toNanos()) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
                for (ConsumerRecord<byte[], byte[]> record : records) {
                    int number = values.numberOf(record.value());
                    if (record.offset() != next || number != next) {
                        throw new IllegalStateException("expected record " + next + " of " + partition
                                + ", but got record " + number + " at offset " + record.offset());
                    }
                    next++;
                }
                if (!records.isEmpty()) {
                    return records.count();
                }
            }
            throw new IllegalStateException("failed to read " + partition + " at offset " + next);
        }

        @Override
        public void close() {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }
}
