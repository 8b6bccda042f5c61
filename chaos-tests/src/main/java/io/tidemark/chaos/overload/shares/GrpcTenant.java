// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload.shares;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;

/** Tidemark's Java client. */
final class GrpcTenant implements TenantClients {
    private final ClientConfig config;
    private final TopicPartition partition;
    private final Producer producer;
    private final Consumer consumer;

    GrpcTenant(ClientConfig config, String topic) {
        this.config = config;
        this.partition = new TopicPartition(topic, 0);
        this.producer = Producer.create(config);
        this.consumer = Consumer.create(config.with("auto.offset.reset", "earliest"));
        consumer.assign(List.of(partition));
    }

    @Override
    public void send(byte[] value, java.util.function.Consumer<Throwable> onFailure) {
        Future<?> unused = producer.send(ProducerRecord.of(partition.topic(), null, value))
                .whenComplete((written, failure) -> {
                    if (failure != null) {
                        onFailure.accept(failure);
                    }
                });
    }

    @Override
    public int poll() {
        return consumer.poll(POLL).size();
    }

    @Override
    public void startGroup(String groupId) {
        try (GroupConsumer member = GroupConsumer.create(config.with("group.id", groupId))) {
            member.subscribe(List.of(partition.topic()));
            ProcessCluster.await("the tenant joins a group", SharedCluster.LIMIT, () -> {
                member.poll(POLL);
                return !member.assignment().isEmpty();
            });
            member.commitSync(Map.of(partition, new OffsetAndMetadata(0)));
        }
    }

    @Override
    public void close() {
        consumer.close();
        producer.close();
    }
}
