// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.transaction;

import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.PollOperation.Seen;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;

/** kafka-clients, which uses version 2 of Kafka's transaction protocol. */
record KafkaLibrary(Map<String, Object> config, String topic, int timeoutMs) implements Library {
    private static final Duration CALL_LIMIT = Duration.ofSeconds(10);

    @Override
    public String name() {
        return "kafka";
    }

    @Override
    public Writer writer(String transactionalId) {
        Map<String, Object> all = new HashMap<>(config);
        all.put("transactional.id", transactionalId);
        all.put("transaction.timeout.ms", timeoutMs);
        KafkaProducer<Long, Long> producer = new KafkaProducer<>(all, new LongSerializer(), new LongSerializer());
        try {
            producer.initTransactions();
        } catch (KafkaException failed) {
            producer.close(Duration.ZERO);
            throw failed;
        }
        return new KafkaWriter(topic, producer);
    }

    @Override
    public Reader reader(String group, int partition) {
        Map<String, Object> all = new HashMap<>(config);
        all.putAll(Map.of("group.id", group, "enable.auto.commit", false, "isolation.level", "read_committed"));
        KafkaConsumer<Long, Long> consumer = new KafkaConsumer<>(all, new LongDeserializer(), new LongDeserializer());
        TopicPartition assigned = new TopicPartition(topic, partition);
        consumer.assign(List.of(assigned));
        return new KafkaReader(assigned, consumer);
    }

    private record KafkaWriter(String topic, KafkaProducer<Long, Long> producer) implements Writer {
        @Override
        public void begin() {
            producer.beginTransaction();
        }

        @Override
        public CompletableFuture<Long> send(int partition, long value) {
            CompletableFuture<Long> offset = new CompletableFuture<>();
            Future<?> unused =
                    producer.send(new ProducerRecord<>(topic, partition, null, value), (written, failure) -> {
                        if (failure == null) {
                            offset.complete(written.offset());
                        } else {
                            offset.completeExceptionally(failure);
                        }
                    });
            return offset;
        }

        // The consumer's own metadata has the same fields, since it never joins the group.
        @Override
        @SuppressWarnings("removal")
        public void sendOffset(String group, int partition, long offset) {
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(topic, partition), new OffsetAndMetadata(offset)),
                    new ConsumerGroupMetadata(group));
        }

        /** The library allows an abort only if the commit has certainly failed. */
        @Override
        public Outcome commit() {
            try {
                producer.commitTransaction();
                return Outcome.OK;
            } catch (KafkaException | IllegalStateException failed) {
                try {
                    producer.abortTransaction();
                    return Outcome.FAIL;
                } catch (KafkaException | IllegalStateException refused) {
                    return Outcome.INFO;
                }
            }
        }

        @Override
        public void abort() {
            producer.abortTransaction();
        }

        @Override
        public void close() {
            producer.close(Duration.ZERO);
        }
    }

    private record KafkaReader(TopicPartition partition, KafkaConsumer<Long, Long> consumer) implements Reader {
        @Override
        public long committed() {
            OffsetAndMetadata committed =
                    consumer.committed(Set.of(partition), CALL_LIMIT).get(partition);
            return committed == null ? 0 : committed.offset();
        }

        @Override
        public void seek(long offset) {
            consumer.seek(partition, offset);
        }

        @Override
        public long position() {
            return consumer.position(partition, CALL_LIMIT);
        }

        @Override
        public List<Seen> poll(Duration timeout) {
            return consumer.poll(timeout).records(partition).stream()
                    .map(record -> new Seen(record.offset(), record.value()))
                    .toList();
        }

        @Override
        public void close() {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }
}
