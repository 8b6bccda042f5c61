// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.benchmarks.load.RunTimes;
import io.tidemark.benchmarks.load.TopicSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** One Kafka producer with default settings. Each of its transactions writes one record to every partition of a topic. */
final class TransactionLoad implements AutoCloseable {
    private static final String ID = "benchmark";
    private static final byte[] VALUE = new byte[100];

    private final List<TopicPartition> partitions;
    private final KafkaProducer<byte[], byte[]> producer;

    private TransactionLoad(Map<String, Object> client, TopicSpec topic) {
        this.partitions = IntStream.range(0, topic.partitionCount())
                .mapToObj(partition -> new TopicPartition(topic.name(), partition))
                .toList();
        Map<String, Object> config = new TreeMap<>(client);
        config.put("transactional.id", ID);
        this.producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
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
    private double perSecond(Duration duration) {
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

    @SuppressWarnings("FutureReturnValueIgnored") // A failed record fails the commit.
    private void write() {
        producer.beginTransaction();
        partitions.forEach(partition -> producer.send(record(partition)));
    }

    private static ProducerRecord<byte[], byte[]> record(TopicPartition partition) {
        return new ProducerRecord<>(partition.topic(), partition.partition(), null, VALUE);
    }

    @Override
    public void close() {
        producer.close(Duration.ofSeconds(1));
    }
}
