// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.PollOperation;
import io.tidemark.simulator.history.RecordValues;
import io.tidemark.simulator.history.Step;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** kafka-clients, with the workload's timeouts. */
record KafkaRecordClients(WorkloadPlan plan) implements RecordClients {
    private Map<String, Object> config() {
        return KafkaConfigs.of(plan.config(), plan.kafkaBootstrap());
    }

    /** Connects to every leader once, so that the history does not begin with the class loading of TLS, SASL and the listener. */
    @Override
    public void warmUp() {
        try (var consumer = new KafkaConsumer<>(config(), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.endOffsets(
                    plan.partitions().stream()
                            .map(partition -> new TopicPartition(plan.topic(), partition))
                            .toList(),
                    Duration.ofMinutes(1));
        }
    }

    @Override
    public Writer writer() {
        return new KafkaWriter(
                plan.topic(), new KafkaProducer<>(config(), new ByteArraySerializer(), new ByteArraySerializer()));
    }

    @Override
    public Reader reader() {
        return new KafkaReader(
                plan.topic(), new KafkaConsumer<>(config(), new ByteArrayDeserializer(), new ByteArrayDeserializer()));
    }

    private record KafkaWriter(String topic, KafkaProducer<byte[], byte[]> producer) implements Writer {
        @Override
        public CompletableFuture<Long> send(int partition, byte[] value) {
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

        /**
         * A retriable error has an unknown outcome: Kafka's protocol does not report whether the batch was appended. No
         * fault justifies a permanent error.
         */
        @Override
        public Outcome outcomeOf(@Nullable Throwable failure) {
            if (failure instanceof RetriableException) {
                return Outcome.INFO;
            }
            throw new IllegalStateException("a write failed permanently", failure);
        }

        @Override
        public void close() {
            producer.close();
        }
    }

    private record KafkaReader(String topic, KafkaConsumer<byte[], byte[]> consumer) implements Reader {
        @Override
        public void assign(List<Integer> partitions, boolean fromBeginning) {
            consumer.assign(partitions.stream()
                    .map(partition -> new TopicPartition(topic, partition))
                    .toList());
            if (fromBeginning) {
                consumer.seekToBeginning(consumer.assignment());
            }
        }

        @Override
        public List<Step> poll(Duration timeout) {
            ConsumerRecords<byte[], byte[]> records = consumer.poll(timeout);
            return records.partitions().stream()
                    .sorted(Comparator.comparingInt(TopicPartition::partition))
                    .<Step>map(partition -> new Step.Polled(
                            partition.partition(),
                            records.records(partition).stream()
                                    .map(record -> new PollOperation.Seen(
                                            record.offset(), RecordValues.numberOf(record.value())))
                                    .toList()))
                    .toList();
        }

        @Override
        public void close() {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }
}
