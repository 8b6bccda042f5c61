// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.benchmarks.load.LoadProducer;
import io.tidemark.benchmarks.load.MirrorPair;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.TransactionalProducer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Writes to a mirror's source in transactions. Each also writes its time to a small topic of the same link, so a consumer of the
 * target learns what a failover would keep without reading the load.
 */
final class MirroredTransactions implements MirrorPair.Transactions {
    static final TopicPartition TIMES = new TopicPartition("commit-times", 0);

    /** Kafka Streams commits this often for exactly-once processing. */
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private final TransactionalProducer transactions;
    private final LoadProducer records;
    private final Consumer reader;
    private long begunNanos = System.nanoTime();
    private long visibleNanos = begunNanos;

    MirroredTransactions(ClientConfig source, ClientConfig target) {
        transactions = TransactionalProducer.create(source.with("transactional.id", "benchmark"));
        records = new TidemarkProducer(transactions);
        reader = Consumer.create(target);
        reader.assign(List.of(TIMES));
        reader.seek(TIMES, 0);
        transactions.begin();
    }

    @Override
    public synchronized void send(String topic, int partition, byte[] value, Completion completion) {
        commitIfDue();
        records.send(topic, partition, value, completion);
    }

    @Override
    public synchronized void sendKeyed(String topic, byte[] key, byte[] value, Completion completion) {
        commitIfDue();
        records.sendKeyed(topic, key, value, completion);
    }

    private void commitIfDue() {
        if (System.nanoTime() - begunNanos >= INTERVAL.toNanos()) {
            flush();
        }
    }

    /** Commits, and begins the next transaction. */
    @Override
    public synchronized void flush() {
        byte[] time = ByteBuffer.allocate(Long.BYTES).putLong(System.nanoTime()).array();
        // A record that fails also fails the commit.
        records.send(TIMES.topic(), TIMES.partition(), time, failure -> {});
        transactions.commit();
        transactions.begin();
        begunNanos = System.nanoTime();
    }

    @Override
    public double recoveryPointMs() {
        reader.poll(Duration.ofMillis(1))
                .forEach(record -> visibleNanos =
                        ByteBuffer.wrap(Objects.requireNonNull(record.value())).getLong());
        return (System.nanoTime() - visibleNanos) / 1e6;
    }

    @Override
    public void close() {
        try (reader) {
            records.close();
        }
    }
}
