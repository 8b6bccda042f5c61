// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.cli.Polling;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Subscribes to a pattern in each way that a client can. */
final class PatternSubscribers {
    private static final Duration POLL = Duration.ofMillis(20);

    private PatternSubscribers() {}

    /** The topics of the first assignment, by kind of client. */
    static Map<String, List<String>> assignedTopics(EmbeddedCluster cluster, String regex) {
        return Map.of(
                "Tidemark's consumer", ofTidemark(cluster, regex),
                "a pattern in the client", ofKafka(cluster, "classic", each -> each.subscribe(Pattern.compile(regex))),
                "a regex in the broker",
                        ofKafka(cluster, "consumer", each -> each.subscribe(new SubscriptionPattern(regex))));
    }

    private static List<String> ofTidemark(EmbeddedCluster cluster, String regex) {
        try (GroupConsumer consumer = GroupConsumer.create(
                cluster.clientConfig().with("group.id", UUID.randomUUID().toString()))) {
            consumer.subscribe(Pattern.compile(regex));
            Polling.await().pollInSameThread().until(() -> {
                consumer.poll(POLL);
                return !consumer.assignment().isEmpty();
            });
            return consumer.assignment().stream().map(TopicPartition::topic).toList();
        }
    }

    private static List<String> ofKafka(
            EmbeddedCluster cluster, String protocol, Consumer<KafkaConsumer<String, String>> subscription) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                cluster.kafkaBootstrap(),
                "group.id",
                UUID.randomUUID().toString(),
                "group.protocol",
                protocol,
                "enable.auto.commit",
                "false");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            subscription.accept(consumer);
            Polling.await().pollInSameThread().until(() -> {
                consumer.poll(POLL);
                return !consumer.assignment().isEmpty();
            });
            return consumer.assignment().stream().map(each -> each.topic()).toList();
        }
    }
}
