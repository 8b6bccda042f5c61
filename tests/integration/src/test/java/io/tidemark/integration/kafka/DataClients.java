// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import io.tidemark.integration.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's Java clients with string records, and waits. */
public final class DataClients {
    private DataClients() {}

    public static KafkaProducer<String, String> producer(String bootstrap, Map<String, Object> more) {
        return new KafkaProducer<>(config(bootstrap, more), new StringSerializer(), new StringSerializer());
    }

    /** At the beginning of partition 0. */
    public static KafkaConsumer<String, String> consumer(String bootstrap, String topic, Map<String, Object> more) {
        var consumer = new KafkaConsumer<>(config(bootstrap, more), new StringDeserializer(), new StringDeserializer());
        consumer.assign(List.of(new TopicPartition(topic, 0)));
        consumer.seekToBeginning(consumer.assignment());
        return consumer;
    }

    private static Map<String, Object> config(String bootstrap, Map<String, Object> more) {
        Map<String, Object> config = new HashMap<>(Map.of(
                "bootstrap.servers",
                bootstrap,
                "retry.backoff.ms",
                10,
                "fetch.max.wait.ms",
                50,
                "enable.metrics.push",
                false,
                "metric.reporters",
                ""));
        config.putAll(more);
        return config;
    }

    public static List<String> values(KafkaConsumer<String, String> consumer, int count) {
        List<String> values = new ArrayList<>();
        while (values.size() < count) {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
        }
        return values;
    }

    public static void await(Callable<Boolean> condition) throws Exception {
        Polling.await().atMost(Duration.ofMinutes(2)).until(condition);
    }
}
