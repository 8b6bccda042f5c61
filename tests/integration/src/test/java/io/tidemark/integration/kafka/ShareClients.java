// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.integration.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Steps that the tests of share groups have in common. */
final class ShareClients {
    private ShareClients() {}

    static KafkaShareConsumer<String, String> consumer(
            Map<String, Object> connection, String group, String topic, Map<String, Object> more) {
        Map<String, Object> config = new HashMap<>(connection);
        config.put("group.id", group);
        config.putAll(more);
        var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    static List<ConsumerRecord<String, String>> poll(KafkaShareConsumer<String, String> consumer) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        Polling.await().until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            return !records.isEmpty();
        });
        return records;
    }

    /** Sets configs, given as names and values, besides a start at the earliest offset. */
    static void configure(Admin admin, String group, String... configs) throws Exception {
        Map<String, String> values = new TreeMap<>(Map.of("share.auto.offset.reset", "earliest"));
        for (int i = 0; i < configs.length; i += 2) {
            values.put(configs[i], configs[i + 1]);
        }
        List<AlterConfigOp> changes = values.entrySet().stream()
                .map(each ->
                        new AlterConfigOp(new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes))
                .all()
                .get();
    }

    static Uuid create(Admin admin, NewTopic topic) throws Exception {
        return admin.createTopics(List.of(topic)).topicId(topic.name()).get();
    }

    static NewTopic forDeadLetters(NewTopic topic) {
        return topic.configs(Map.of("errors.deadletterqueue.group.enable", "true"));
    }

    /** Appends "v0", "v1" and so on to partition 0. */
    static void write(KafkaProducer<String, String> producer, String topic, int from, int to) throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (int i = from; i < to; i++) {
            sent.add(producer.send(new ProducerRecord<>(topic, 0, "k" + i, "v" + i)));
        }
        producer.flush();
        for (Future<RecordMetadata> each : sent) {
            each.get();
        }
    }

    /** Each as its value and the values of its headers. */
    static List<String> deadLetters(String bootstrap, String topic, int count) {
        List<String> letters = new ArrayList<>();
        try (var consumer = DataClients.consumer(bootstrap, topic, Map.of())) {
            Polling.await().until(() -> {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> letters.add(record.value()
                                + Stream.of(record.headers().toArray())
                                        .map(header -> "|" + new String(header.value(), UTF_8))
                                        .collect(Collectors.joining())));
                return letters.size() >= count;
            });
        }
        return letters;
    }
}
