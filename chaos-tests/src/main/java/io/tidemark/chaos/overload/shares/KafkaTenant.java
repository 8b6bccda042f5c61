// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload.shares;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.metadata.ClientConfig;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Kafka's Java client. It logs in with PLAIN, so that its password waits in the same queue as a stranger's. */
final class KafkaTenant implements TenantClients {
    private final Map<String, Object> config = new HashMap<>();
    private final TopicPartition partition;
    private final KafkaProducer<byte[], byte[]> producer;
    private final KafkaConsumer<byte[], byte[]> consumer;

    KafkaTenant(ClientConfig login, String bootstrap, String topic) {
        config.put("bootstrap.servers", bootstrap);
        config.put("security.protocol", "SASL_SSL");
        config.put("ssl.truststore.type", "PEM");
        config.put("ssl.truststore.location", login.values().get("ssl.ca.location"));
        // The harness runs without the optimizing compiler, and the JDK's AES-GCM then needs most of a core for this
        // traffic.
        config.put("ssl.cipher.suites", "TLS_CHACHA20_POLY1305_SHA256");
        config.put("sasl.mechanism", "PLAIN");
        config.put(
                "sasl.jaas.config",
                PlainLoginModule.class.getName() + " required username=\""
                        + login.values().get("sasl.username") + "\" password=\""
                        + login.values().get("sasl.password") + "\";");
        this.partition = new TopicPartition(topic, 0);
        this.producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
        this.consumer = consumer("auto.offset.reset", "earliest");
        consumer.assign(List.of(partition));
    }

    private KafkaConsumer<byte[], byte[]> consumer(String key, String value) {
        Map<String, Object> own = new HashMap<>(config);
        own.put(key, value);
        return new KafkaConsumer<>(own, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    @Override
    public void send(byte[] value, Consumer<Throwable> onFailure) {
        Future<?> unused = producer.send(new ProducerRecord<>(partition.topic(), value), (written, failure) -> {
            if (failure != null) {
                onFailure.accept(failure);
            }
        });
    }

    @Override
    public int poll() {
        return consumer.poll(POLL).count();
    }

    @Override
    public void startGroup(String groupId) {
        try (KafkaConsumer<byte[], byte[]> member = consumer("group.id", groupId)) {
            member.subscribe(List.of(partition.topic()));
            ProcessCluster.await("the tenant joins a group", SharedCluster.LIMIT, () -> {
                member.poll(POLL);
                return !member.assignment().isEmpty();
            });
            member.commitSync(Map.of(partition, new OffsetAndMetadata(0)), SharedCluster.LIMIT);
        }
    }

    @Override
    public void close() {
        consumer.close();
        producer.close(Duration.ZERO);
    }
}
