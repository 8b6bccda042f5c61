// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** One of the {@link Tellers} as a group member and a transactional producer of Apache Kafka's own client. One thread. */
final class KafkaTeller implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);

    private final Bank bank;
    private final KafkaProducer<byte[], byte[]> producer;
    private final KafkaConsumer<byte[], byte[]> consumer;

    KafkaTeller(Bank bank, String bootstrap, int number) {
        this.bank = bank;
        this.producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "transactional.id", "teller-" + number),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        this.consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers", bootstrap,
                        "group.id", bank.group(),
                        "auto.offset.reset", "earliest",
                        "enable.auto.commit", "false",
                        "isolation.level", "read_committed",
                        "max.poll.records", "10"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
    }

    void start() {
        producer.initTransactions();
        consumer.subscribe(List.of(bank.payments()));
    }

    /** Books the next orders in a transaction, and returns their number. Unless that is 0, {@link #commit} must follow. */
    int prepare() {
        ConsumerRecords<byte[], byte[]> orders = consumer.poll(POLL);
        if (orders.isEmpty()) {
            return 0;
        }
        producer.beginTransaction();
        for (ConsumerRecord<byte[], byte[]> order : orders) {
            for (var booking : bank.bookings(order.partition(), order.offset(), order.value())) {
                var unused = producer.send(new ProducerRecord<>(
                        booking.topic(), booking.partition().getAsInt(), null, booking.value()));
            }
        }
        producer.sendOffsetsToTransaction(orders.nextOffsets(), consumer.groupMetadata());
        return orders.count();
    }

    void commit() {
        producer.commitTransaction();
    }

    @Override
    public void close() {
        try {
            producer.close(CLOSE_WAIT);
        } finally {
            consumer.close(CloseOptions.timeout(CLOSE_WAIT));
        }
    }
}
