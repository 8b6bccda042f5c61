// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.benchmarks.load.RunTimes;
import io.tidemark.benchmarks.load.TopicSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** One Kafka producer with default settings. Each of its transactions writes one record to every partition of a topic. */
final class TransactionLoad implements AutoCloseable {
    private static final String ID = "benchmark";
    private static final byte[] VALUE = new byte[100];

    private final Map<String, Object> client;
    private final List<TopicPartition> partitions;
    private final KafkaProducer<byte[], byte[]> producer;
    private final ExecutorService reader = Executors.newSingleThreadExecutor();

    TransactionLoad(Map<String, Object> client, TopicSpec topic) {
        this.client = client;
        this.partitions = IntStream.range(0, topic.partitionCount())
                .mapToObj(partition -> new TopicPartition(topic.name(), partition))
                .toList();
        this.producer =
                new KafkaProducer<>(with("transactional.id", ID), new ByteArraySerializer(), new ByteArraySerializer());
        producer.initTransactions();
    }

    /** The rate of a new producer, after its warm-up. */
    static double perSecond(Map<String, Object> client, TopicSpec topic, RunTimes times) {
        try (TransactionLoad load = new TransactionLoad(client, topic)) {
            load.perSecond(times.warmUp());
            return load.perSecond(times.measured());
        }
    }

    /** The rate of transactions when each begins as soon as the last has committed. */
    double perSecond(Duration duration) {
        long startNanos = System.nanoTime();
        long count = 0;
        while (System.nanoTime() - startNanos < duration.toNanos()) {
            write();
            // Without this, kafka-clients 4 can send the commit ahead of the records.
            producer.flush();
            producer.commitTransaction();
            count++;
        }
        return count * 1e9 / (System.nanoTime() - startNanos);
    }

    /**
     * The times from the commit call, once the records are acknowledged, until a waiting consumer has read all of them. The
     * next transaction begins after that.
     */
    Histogram visibleMicros(Duration duration) throws InterruptedException, ExecutionException {
        Histogram micros = new Histogram(3);
        try (var consumer = new KafkaConsumer<>(
                with("isolation.level", "read_committed"), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(partitions);
            // The markers of the last commit may still be in flight, so the end is found by writing.
            write();
            for (TopicPartition partition : partitions) {
                consumer.seek(partition, producer.send(record(partition)).get().offset() + 1);
            }
            producer.commitTransaction();
            long startNanos = System.nanoTime();
            while (System.nanoTime() - startNanos < duration.toNanos()) {
                Future<Long> visibleNanos = reader.submit(() -> read(consumer));
                write();
                producer.flush();
                long commitNanos = System.nanoTime();
                producer.commitTransaction();
                micros.recordValue((visibleNanos.get() - commitNanos) / 1_000);
            }
        }
        return micros;
    }

    int coordinatorId() throws InterruptedException, ExecutionException {
        try (Admin admin = Admin.create(client)) {
            return admin.describeTransactions(List.of(ID)).description(ID).get().coordinatorId();
        }
    }

    /** Kills the node during a transaction, and returns the time until a transaction that began after the kill has committed. */
    double resumeMsAfterKilling(ProcessHandle node) throws InterruptedException {
        write();
        producer.flush();
        long killNanos = System.nanoTime();
        node.destroyForcibly();
        Waiting.until("the end of the coordinator", RunTimes.LIMIT, () -> !node.isAlive());
        commitOrAbort();
        Waiting.until("a commit", RunTimes.LIMIT, () -> {
            write();
            return commitOrAbort();
        });
        return (System.nanoTime() - killNanos) / 1e6;
    }

    private boolean commitOrAbort() {
        try {
            producer.flush();
            producer.commitTransaction();
            return true;
        } catch (KafkaException e) {
            System.err.println("aborting: " + e);
            producer.abortTransaction();
            return false;
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A failed record fails the commit.
    private void write() {
        producer.beginTransaction();
        partitions.forEach(partition -> producer.send(record(partition)));
    }

    private long read(KafkaConsumer<byte[], byte[]> consumer) {
        long startNanos = System.nanoTime();
        int count = 0;
        while (count < partitions.size() && System.nanoTime() - startNanos < RunTimes.LIMIT.toNanos()) {
            count += consumer.poll(Duration.ofSeconds(1)).count();
        }
        if (count != partitions.size()) {
            throw new IllegalStateException("read " + count + " records of a transaction of " + partitions.size());
        }
        return System.nanoTime();
    }

    private static ProducerRecord<byte[], byte[]> record(TopicPartition partition) {
        return new ProducerRecord<>(partition.topic(), partition.partition(), null, VALUE);
    }

    private Map<String, Object> with(String key, String value) {
        Map<String, Object> config = new TreeMap<>(client);
        config.put(key, value);
        return config;
    }

    @Override
    public void close() {
        reader.shutdownNow();
        producer.close(Duration.ofSeconds(1));
    }
}
