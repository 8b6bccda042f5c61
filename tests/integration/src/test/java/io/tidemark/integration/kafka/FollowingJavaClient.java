// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The Java client of {@link KafkaCopiesTest}. Its arguments are the bootstrap, the group, the isolation level and the topics. */
final class FollowingJavaClient {
    private FollowingJavaClient() {}

    public static void main(String[] args) {
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                args[0],
                "group.id",
                args[1],
                "isolation.level",
                args[2],
                "auto.offset.reset",
                "earliest",
                "auto.commit.interval.ms",
                100);
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(args).subList(3, args.length));
            while (true) {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> System.out.println(record.offset() + " " + record.topic()));
            }
        }
    }
}
