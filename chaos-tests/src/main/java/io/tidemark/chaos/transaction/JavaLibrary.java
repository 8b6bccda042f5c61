// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.transaction;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.ConsumerGroupMetadata;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.PollOperation.Seen;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Tidemark's own Java client. */
record JavaLibrary(ClientConfig config, String topic, int timeoutMs) implements Library {
    @Override
    public String name() {
        return "java";
    }

    @Override
    public Writer writer(String transactionalId) {
        return new JavaWriter(
                topic,
                TransactionalProducer.create(config.with("transactional.id", transactionalId)
                        .with("transaction.timeout.ms", Integer.toString(timeoutMs))));
    }

    @Override
    public Reader reader(String group, int partition) {
        GroupConsumer consumer =
                GroupConsumer.create(config.with("group.id", group).with("enable.auto.commit", "false"));
        TopicPartition assigned = new TopicPartition(topic, partition);
        consumer.assign(List.of(assigned));
        return new JavaReader(assigned, consumer);
    }

    private record JavaWriter(String topic, TransactionalProducer producer) implements Writer {
        @Override
        public void begin() {
            producer.begin();
        }

        @Override
        public CompletableFuture<Long> send(int partition, long value) {
            byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(value).array();
            return producer.send(new ProducerRecord(
                            topic, OptionalInt.of(partition), OptionalLong.empty(), null, bytes, List.of()))
                    .thenApply(RecordMetadata::offset);
        }

        @Override
        public void sendOffset(String group, int partition, long offset) {
            producer.sendOffsets(
                    Map.of(new TopicPartition(topic, partition), new OffsetAndMetadata(offset)),
                    new ConsumerGroupMetadata(group, ConsumerGroupMetadata.NO_GENERATION, "", Optional.empty()));
        }

        @Override
        public Outcome commit() {
            try {
                producer.commit();
                return Outcome.OK;
            } catch (TidemarkException failed) {
                return switch (failed.outcome()) {
                    case NOT_WRITTEN -> Outcome.FAIL;
                    case UNKNOWN -> Outcome.INFO;
                    case WRITTEN -> Outcome.OK;
                };
            }
        }

        @Override
        public void abort() {
            producer.abort();
        }

        @Override
        public void close() {
            producer.close(Duration.ZERO);
        }
    }

    private record JavaReader(TopicPartition partition, GroupConsumer consumer) implements Reader {
        @Override
        public long committed() {
            OffsetAndMetadata committed = consumer.committed(List.of(partition)).get(partition);
            return committed == null ? 0 : committed.offset();
        }

        @Override
        public void seek(long offset) {
            consumer.seek(partition, offset);
        }

        @Override
        public long position() {
            return consumer.position(partition);
        }

        @Override
        public List<Seen> poll(Duration timeout) {
            return consumer.poll(timeout).stream()
                    .map(record -> new Seen(
                            record.offset(),
                            ByteBuffer.wrap(Objects.requireNonNull(record.value()))
                                    .getLong()))
                    .toList();
        }

        @Override
        public void close() {
            consumer.close();
        }
    }
}
