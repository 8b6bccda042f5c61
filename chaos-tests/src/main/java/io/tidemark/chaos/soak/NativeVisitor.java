// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.soak;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Acknowledgement;
import io.tidemark.client.consumer.ConsumerGroupMetadata;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.consumer.ShareConsumer;
import io.tidemark.client.consumer.ShareRecord;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Tidemark's Java client. It has one group protocol. */
record NativeVisitor(ClientConfig config) implements Visitor {
    @Override
    public void produce(List<String> topics) {
        try (Producer producer = Producer.create(config)) {
            write(producer::send, topics);
        }
    }

    @Override
    public void transact(String id, List<String> topics, boolean abandons) {
        TransactionalProducer producer = TransactionalProducer.create(
                config.with("transactional.id", id).with("transaction.timeout.ms", "10000"));
        try {
            producer.begin();
            write(producer::send, topics);
            producer.abort();
            producer.begin();
            write(producer::send, topics);
            producer.sendOffsets(
                    Map.of(new TopicPartition(topics.get(0), 0), new OffsetAndMetadata(1)),
                    new ConsumerGroupMetadata(id, ConsumerGroupMetadata.NO_GENERATION, "", Optional.empty()));
            producer.commit();
            if (abandons) {
                producer.begin();
                write(producer::send, topics);
            }
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    @Override
    public void consume(String group, String topic, boolean isClassic) {
        try (GroupConsumer consumer = GroupConsumer.create(config.with("group.id", group))) {
            consumer.subscribe(List.of(topic));
            Visitor.awaitRecords(() -> consumer.poll(POLL).size());
            consumer.commitSync();
        }
    }

    @Override
    public void share(String group, String topic) {
        try (ShareConsumer consumer = ShareConsumer.create(config.with("group.id", group))) {
            consumer.subscribe(List.of(topic));
            Visitor.awaitRecords(() -> {
                List<ShareRecord> records = consumer.poll(POLL);
                records.stream().limit(1).forEach(record -> consumer.acknowledge(record, Acknowledgement.ACCEPT));
                return records.size();
            });
            consumer.commitSync();
        }
    }

    private static void write(Function<ProducerRecord, CompletableFuture<?>> send, List<String> topics) {
        topics.stream()
                .flatMap(topic -> Stream.of(0, 1)
                        .map(partition -> new ProducerRecord(
                                topic,
                                OptionalInt.of(partition),
                                OptionalLong.empty(),
                                null,
                                new byte[100],
                                List.of())))
                .map(send)
                .toList()
                .forEach(CompletableFuture::join);
    }
}
