// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import io.tidemark.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The Java client of {@link KafkaClientMatrixTest}. It runs in its own JVM, with an older kafka-clients. */
final class MatrixJavaClient {
    static final String EMBEDDED = "embedded";

    private MatrixJavaClient() {}

    /** With the bootstrap {@link #EMBEDDED}, starts a cluster in this JVM as an application's test would. */
    public static void main(String[] args) throws Exception {
        List<String> codecs = List.of(args).subList(2, args.length);
        if (args[0].equals(EMBEDDED)) {
            try (var cluster = EmbeddedCluster.of(
                    1, Map.of("auto.create.topics.enable", "true", "offsets.topic.num.partitions", "1"))) {
                run(cluster.kafkaBootstrap(), args[1], codecs);
            }
        } else {
            run(args[0], args[1], codecs);
        }
    }

    private static void run(String bootstrap, String topic, List<String> codecs) throws Exception {
        for (String codec : codecs) {
            try (var producer =
                    DataClients.producer(bootstrap, Map.of("compression.type", codec, "enable.idempotence", true))) {
                producer.send(new ProducerRecord<>(topic, codec, codec.repeat(1_000)))
                        .get();
            }
        }
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                bootstrap,
                "group.id",
                topic,
                "auto.offset.reset",
                "earliest",
                "max.partition.fetch.bytes",
                1);
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            String key = "";
            while (!key.equals(codecs.get(codecs.size() - 1))) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    key = record.key();
                    System.out.println(record.offset() + " " + key);
                }
            }
            consumer.commitSync();
        }
    }
}
