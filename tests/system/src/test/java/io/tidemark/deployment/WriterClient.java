// SPDX-License-Identifier: Apache-2.0
package io.tidemark.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** What {@link Writer} needs of either protocol's clients. They keep their defaults, including the JVM's DNS cache. */
interface WriterClient {
    Duration POLL = Duration.ofMillis(200);

    void createTopic(short replicas) throws ExecutionException, InterruptedException;

    CompletableFuture<?> send(int partition, String value);

    List<String> read(int partition);

    List<String> brokerAddresses() throws ExecutionException, InterruptedException;

    static WriterClient of(String protocol, String bootstrap, String topic, List<String> settings) {
        Map<String, String> config = new HashMap<>();
        settings.stream().map(setting -> setting.split("=", 2)).forEach(pair -> config.put(pair[0], pair[1]));
        return protocol.equals("kafka") ? new Kafka(bootstrap, config, topic) : new Grpc(bootstrap, config, topic);
    }

    final class Kafka implements WriterClient {
        private final Map<String, Object> config;
        private final String topic;
        private final KafkaProducer<String, String> producer;

        Kafka(String bootstrap, Map<String, String> settings, String topic) {
            this.topic = topic;
            config = new HashMap<>(settings);
            config.put("bootstrap.servers", bootstrap);
            producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        }

        @Override
        public void createTopic(short replicas) throws ExecutionException, InterruptedException {
            try (AdminClient admin = AdminClient.create(config)) {
                admin.createTopics(List.of(new NewTopic(topic, Writer.PARTITIONS, replicas)))
                        .all()
                        .get();
            }
        }

        @Override
        public CompletableFuture<?> send(int partition, String value) {
            CompletableFuture<Boolean> acknowledged = new CompletableFuture<>();
            var record = new org.apache.kafka.clients.producer.ProducerRecord<>(topic, partition, "", value);
            var unused = producer.send(record, (metadata, failure) -> {
                if (failure == null) {
                    acknowledged.complete(true);
                } else {
                    acknowledged.completeExceptionally(failure);
                }
            });
            return acknowledged;
        }

        @Override
        public List<String> read(int partition) {
            var only = new org.apache.kafka.common.TopicPartition(topic, partition);
            List<String> values = new ArrayList<>();
            try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
                consumer.assign(List.of(only));
                consumer.seek(only, 0);
                long end = Objects.requireNonNull(
                        consumer.endOffsets(List.of(only)).get(only));
                while (consumer.position(only) < end) {
                    consumer.poll(POLL).forEach(record -> values.add(record.value()));
                }
            }
            return values;
        }

        @Override
        public List<String> brokerAddresses() throws ExecutionException, InterruptedException {
            try (AdminClient admin = AdminClient.create(config)) {
                return admin.describeCluster().nodes().get().stream()
                        .map(node -> node.host() + ":" + node.port())
                        .toList();
            }
        }
    }

    final class Grpc implements WriterClient {
        private final ClientConfig config;
        private final String topic;
        private final Producer producer;

        Grpc(String bootstrap, Map<String, String> settings, String topic) {
            this.topic = topic;
            ClientConfig merged = ClientConfig.of(bootstrap);
            for (Map.Entry<String, String> setting : settings.entrySet()) {
                merged = merged.with(setting.getKey(), setting.getValue());
            }
            config = merged;
            producer = Producer.create(config);
        }

        @Override
        public void createTopic(short replicas) {
            try (Admin admin = Admin.create(config)) {
                admin.createTopic(topic, Writer.PARTITIONS, replicas, Map.of());
            }
        }

        @Override
        public CompletableFuture<?> send(int partition, String value) {
            return producer.send(new ProducerRecord(
                    topic, OptionalInt.of(partition), OptionalLong.empty(), null, value.getBytes(UTF_8), List.of()));
        }

        @Override
        public List<String> read(int partition) {
            TopicPartition only = new TopicPartition(topic, partition);
            List<String> values = new ArrayList<>();
            try (Consumer consumer = Consumer.create(config)) {
                consumer.assign(List.of(only));
                consumer.seek(only, 0);
                long end = Objects.requireNonNull(
                        consumer.endOffsets(List.of(only)).get(only));
                while (consumer.position(only) < end) {
                    consumer.poll(POLL)
                            .forEach(record -> values.add(new String(Objects.requireNonNull(record.value()), UTF_8)));
                }
            }
            return values;
        }

        @Override
        public List<String> brokerAddresses() {
            try (Admin admin = Admin.create(config)) {
                return admin.describeCluster().getBrokersList().stream()
                        .map(broker -> broker.getEndpoint().getHost() + ":"
                                + broker.getEndpoint().getPort())
                        .toList();
            }
        }
    }
}
