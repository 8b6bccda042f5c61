// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import static io.tidemark.programs.Shop.GROUP;
import static io.tidemark.programs.Shop.ORDERS;
import static io.tidemark.programs.Shop.STOCK;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.command.Polling;
import io.tidemark.v1.MirrorSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/guide/kafka-migration.md and then docs/guide/moving-back.md, while a {@link Shop} runs. */
@Tag("full")
@Timeout(600)
class KafkaRoundTripTest {
    private static final Path RUNBOOK = Path.of("../../docs/guide/moving-back.md");
    private static final String GAPPED = "counts-changelog";
    private static final String RETRACTED = "events";
    private static final String TUNED = "tuned";
    private static final List<String> TOPICS = List.of(ORDERS, STOCK, GAPPED, RETRACTED, TUNED);
    private static final long INSIDE_THE_GAP = 1_000_000;

    /** Tidemark accepts these. Kafka refuses or lacks each, or would change the records. */
    private static final Map<String, String> NOT_FOR_KAFKA = Map.of(
            "durability", "flushed",
            "delete.grace.ms", "1000",
            "fork.offset.gap", "1000",
            "min.insync.racks", "1",
            "unclean.recovery.strategy", "balanced",
            "segment.bytes", "65536",
            "message.format.version", "3.0",
            "message.timestamp.type", "LogAppendTime");

    private static final Map<String, String> FOR_KAFKA = Map.of("max.message.bytes", "4194304", "retention.ms", "-1");

    /** Appended to the runbook's configuration. */
    private static final String SINGLE_NODES = """
            tidemark.bootstrap.servers=%s
            kafka.bootstrap.servers=%s
            replication.factor=1
            checkpoints.topic.replication.factor=1
            offset-syncs.topic.replication.factor=1
            heartbeats.topic.replication.factor=1
            offset.storage.replication.factor=1
            status.storage.replication.factor=1
            config.storage.replication.factor=1
            kafka.plugin.discovery=service_load
            """;

    @TempDir
    Path directory = Path.of("");

    private record Sites(KafkaBroker broker, Clients kafka, NewCluster cluster, Clients tidemark, Admin admin) {}

    @Test
    void aGroupGetsEveryCommittedRecordOnceOnTheWayToTidemarkAndBack() throws Exception {
        Installation connect = Installation.connect();
        try (KafkaBroker broker = KafkaBroker.start(directory);
                NewCluster cluster = new NewCluster(directory, 1);
                Clients kafka = new Clients(broker.bootstrap(), "read_committed");
                Clients tidemark = new Clients(cluster.bootstrap(), "read_committed");
                Admin admin = Admin.create(ClientConfig.of(cluster.bootstrap()));
                Shop shop = new Shop()) {
            Sites sites = new Sites(broker, kafka, cluster, tidemark, admin);
            startOnKafka(sites, shop);
            migrate(sites, shop);
            useWhatKafkaLacks(sites);
            moveBack(sites, shop, connect);

            shop.startGroup(broker.bootstrap());
            shop.startProducer(broker.bootstrap());
            shop.awaitProgress();
            drain(shop);

            assertThat(shop.processed()).isEqualTo(shop.committed());
            // MirrorMaker was killed, so the topic itself can have repetitions.
            List<String> stored = kafka.values(ORDERS);
            assertThat(stored.stream().distinct()).isEqualTo(shop.committed());
            assertThat(latestValues(kafka)).isEqualTo(shop.stock());
            assertQuietTopicsCopied(sites);
            System.out.printf(
                    "%d orders committed, %d processed, %d stored%n",
                    shop.committed().size(), shop.processed().size(), stored.size());
        }
    }

    private static void startOnKafka(Sites sites, Shop shop) throws Exception {
        Clients kafka = sites.kafka();
        sites.broker().process().await(() -> assertThat(
                        kafka.admin.describeCluster().nodes().get())
                .isNotEmpty());
        create(kafka, ORDERS, Shop.PARTITIONS, Map.of());
        create(kafka, STOCK, 1, Map.of("cleanup.policy", "compact"));
        create(kafka, GAPPED, 1, Map.of());
        write(kafka, GAPPED, 0, 5);
        shop.startProducer(sites.broker().bootstrap());
        shop.startGroup(sites.broker().bootstrap());
        shop.awaitProgress();
    }

    private static void migrate(Sites sites, Shop shop) throws Exception {
        link(sites, "kafka", ORDERS + "|" + STOCK);
        link(sites, "lost", GAPPED);
        shop.awaitProgress();

        shop.stopGroup();
        long position = sites.kafka().committed(GROUP, ORDERS);
        Polling.await().ignoreExceptions().until(() -> sites.tidemark().committed(GROUP, ORDERS) == position);
        shop.startGroup(sites.cluster().bootstrap());
        shop.awaitProgress();

        shop.stopProducer();
        sites.admin().mirrors().switchover("kafka");
        shop.startProducer(sites.cluster().bootstrap());
        sites.admin().mirrors().delete("kafka");
        shop.awaitProgress();
    }

    /** Leaves an offset gap, retracted records, configs that Kafka would refuse, and groups that are behind. */
    private void useWhatKafkaLacks(Sites sites) throws Exception {
        Clients tidemark = sites.tidemark();
        Polling.await().ignoreExceptions().until(() -> tidemark.values(GAPPED).size() == 5);
        sites.admin().mirrors().failover("lost");
        sites.admin().mirrors().delete("lost");
        write(tidemark, GAPPED, 5, 10);
        assertThat(tidemark.records(GAPPED).get(5).offset()).isGreaterThan(INSIDE_THE_GAP);

        create(tidemark, RETRACTED, 1, Map.of());
        write(tidemark, RETRACTED, 0, 10);
        for (String offsets : List.of("0-1", "8-9")) {
            run(sites, "topic retract " + RETRACTED + " --partition 0 --offsets " + offsets + " --reason bad --yes");
        }

        Map<String, String> configs = new HashMap<>(NOT_FOR_KAFKA);
        configs.putAll(FOR_KAFKA);
        create(tidemark, TUNED, 1, configs);
        Map<String, Object> large =
                Map.of("bootstrap.servers", sites.cluster().bootstrap(), "max.request.size", 4_000_000);
        try (var producer = new KafkaProducer<>(large, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(TUNED, "x".repeat(2_000_000))).get();
        }

        commit(tidemark, "inside-gap", GAPPED, INSIDE_THE_GAP);
        commit(tidemark, "connect-sink", RETRACTED, 10);
        commit(tidemark, "before-first", RETRACTED, 0);
    }

    private void moveBack(Sites sites, Shop shop, Installation connect) throws Exception {
        Clients kafka = sites.kafka();
        kafka.admin.deleteTopics(List.of(ORDERS, STOCK, GAPPED)).all().get();
        Polling.await().ignoreExceptions().until(() -> kafka.committed(GROUP, ORDERS) == 0);
        Matcher block = Pattern.compile("(?s)```properties\n(.*?)```").matcher(Files.readString(RUNBOOK));
        assertThat(block.find()).isTrue();
        String addresses = SINGLE_NODES.formatted(
                sites.cluster().bootstrap(), sites.broker().bootstrap());
        Files.writeString(directory.resolve("mm2.properties"), block.group(1) + addresses);
        String[] mirrorMaker = {"org.apache.kafka.connect.mirror.MirrorMaker", "mm2.properties"};

        try (Program killed = connect.start(directory, mirrorMaker)) {
            killed.await(() -> assertLastRecordsCopied(sites, List.of(GAPPED, RETRACTED, TUNED)));
            killed.await(() -> assertThat(kafka.committed(GROUP, ORDERS)).isPositive());
            shop.awaitProgress();
        }
        try (Program mirror = connect.start(directory, mirrorMaker)) {
            shop.awaitProgress();
            drain(shop);
            mirror.await(() -> assertLastRecordsCopied(sites, TOPICS));
            mirror.await(() -> {
                assertThat(kafka.committed(GROUP, ORDERS))
                        .isEqualTo(kafka.values(ORDERS).size());
                assertThat(kafka.committed("connect-sink", RETRACTED)).isEqualTo(6);
            });
            mirror.stop();
        }
        // Only retracted records follow the last one that was copied.
        assertThat(new Operator(directory)
                        .run("consume " + RETRACTED + " --partition 0 --from 8 --bootstrap-server "
                                + sites.cluster().bootstrap()))
                .doesNotContain("record-");
    }

    private static void drain(Shop shop) {
        shop.stopProducer();
        Polling.await().until(() -> Set.copyOf(shop.processed()).containsAll(shop.committed()));
        shop.stopGroup();
    }

    /** The runbook's check that the copy is complete. */
    private static void assertLastRecordsCopied(Sites sites, List<String> topics) {
        Map<String, Long> copied = new HashMap<>();
        for (ConsumerRecord<String, String> line : sites.kafka().records("mm2-offsets.tidemark.internal")) {
            JsonObject key =
                    JsonParser.parseString(line.key()).getAsJsonArray().get(1).getAsJsonObject();
            if (key.has("cluster")) {
                JsonObject value = JsonParser.parseString(line.value()).getAsJsonObject();
                copied.put(
                        key.get("topic").getAsString() + "-" + key.get("partition"),
                        value.get("offset").getAsLong());
            }
        }
        Map<String, Long> last = new HashMap<>();
        for (String topic : topics) {
            sites.tidemark()
                    .records(topic)
                    .forEach(record -> last.put(topic + "-" + record.partition(), record.offset()));
        }
        assertThat(copied).containsAllEntriesOf(last);
    }

    private static void assertQuietTopicsCopied(Sites sites) throws Exception {
        Clients kafka = sites.kafka();
        assertThat(kafka.values(GAPPED)).isEqualTo(values(0, 10));
        assertThat(kafka.records(GAPPED).get(9).offset()).isEqualTo(9);
        assertThat(kafka.committed("inside-gap", GAPPED)).isBetween(0L, 5L);

        assertThat(kafka.values(RETRACTED)).isEqualTo(values(2, 8));
        assertThat(kafka.admin
                        .listConsumerGroupOffsets("before-first")
                        .partitionsToOffsetAndMetadata()
                        .get())
                .isEmpty();

        ConsumerRecord<String, String> large = sites.tidemark().records(TUNED).get(0);
        assertThat(kafka.records(TUNED)).singleElement().satisfies(copy -> {
            assertThat(copy.value()).isEqualTo(large.value());
            assertThat(copy.timestamp()).isEqualTo(large.timestamp());
        });
        assertThat(kafka.overrides(TUNED)).isEqualTo(FOR_KAFKA);
        assertThat(kafka.overrides(STOCK)).containsEntry("cleanup.policy", "compact");
        assertThat(sites.tidemark().admin.listTopics().names().get()).containsExactlyInAnyOrderElementsOf(TOPICS);
    }

    private static Map<String, String> latestValues(Clients cluster) {
        Map<String, String> latest = new HashMap<>();
        cluster.records(STOCK).forEach(record -> latest.compute(record.key(), (key, before) -> record.value()));
        return latest;
    }

    private static void link(Sites sites, String name, String topics) {
        sites.admin()
                .mirrors()
                .create(MirrorSpec.newBuilder()
                        .setName(name)
                        .setSource("kafka://" + sites.broker().bootstrap())
                        .addTopics(topics)
                        .build());
    }

    private void run(Sites sites, String words) throws Exception {
        new Operator(directory).run(words, sites.cluster());
    }

    private static void create(Clients cluster, String topic, int partitions, Map<String, String> configs)
            throws Exception {
        cluster.admin
                .createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(configs)))
                .all()
                .get();
    }

    private static void write(Clients cluster, String topic, int first, int end) throws Exception {
        for (String value : values(first, end)) {
            cluster.producer.send(new ProducerRecord<>(topic, value)).get();
        }
    }

    private static List<String> values(int first, int end) {
        return IntStream.range(first, end)
                .mapToObj(number -> "record-" + number)
                .toList();
    }

    private static void commit(Clients cluster, String group, String topic, long offset) throws Exception {
        cluster.admin
                .alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
                .all()
                .get();
    }
}
