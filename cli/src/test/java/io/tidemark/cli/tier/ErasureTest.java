// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.testkit.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One customer's records have the marker as their key, and in their values. */
@Tag("ci")
class ErasureTest {
    private static final String CUSTOMER = "customer-7Qx9Zk";
    private static final MarkerSearch SEARCH = new MarkerSearch(CUSTOMER);
    private static final List<String> TOPICS = List.of("plain", "table", "tiered");
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    Path directory = Path.of("");

    private static KafkaProducer<String, String> producer(Site site, Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", site.cluster.kafkaBootstrap());
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    /** A batch of only that customer, and one in which others surround it. */
    private static void send(KafkaProducer<String, String> producer, String label) {
        for (String topic : TOPICS) {
            for (List<String> keys : List.of(List.of(CUSTOMER), List.of(label + 1, CUSTOMER, label + 2))) {
                keys.forEach(key -> {
                    var unused = producer.send(new ProducerRecord<>(topic, 0, key, (key + " pays. ").repeat(20)));
                });
                producer.flush();
            }
        }
    }

    private static void writeEveryKind(Site site) {
        for (String codec : List.of("none", "gzip", "zstd")) {
            try (var producer = producer(site, Map.of("compression.type", codec, "linger.ms", 1000))) {
                send(producer, codec);
            }
        }
        try (var producer = producer(site, Map.of("transactional.id", "t", "linger.ms", 1000))) {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, "aborted");
            producer.abortTransaction();
            producer.beginTransaction();
            send(producer, "committed");
            producer.commitTransaction();
        }
    }

    private static List<String> others(Site site, String topic) {
        return site.read(topic).stream()
                .filter(line -> !line.contains(CUSTOMER))
                .toList();
    }

    /** Writes and reads back until it is stopped, and returns how many records that were. */
    private static int keepRunning(Site site, AtomicBoolean stops) {
        List<String> read = new ArrayList<>();
        List<String> written = new ArrayList<>();
        Map<String, Object> settings = Map.of("bootstrap.servers", site.cluster.kafkaBootstrap());
        try (var producer = producer(site, Map.of());
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition("plain", 0)));
            consumer.seekToBeginning(List.of());
            while (!stops.get() || read.size() < written.size()) {
                if (!stops.get()) {
                    written.add("live" + written.size());
                    var unused =
                            producer.send(new ProducerRecord<>("plain", 0, "live", written.get(written.size() - 1)));
                }
                consumer.poll(Duration.ofMillis(50)).forEach(record -> {
                    if (record.key().equals("live")) {
                        read.add(record.value());
                    }
                });
            }
        }
        assertThat(read).isEqualTo(written);
        return read.size();
    }

    private static void fill(Site site, Site standby) {
        site.run(0, "topic create plain --partitions 1");
        site.run(0, "topic create table --partitions 1 --config cleanup.policy=compact");
        site.run(0, "topic create tiered --partitions 1" + Site.TIERED);
        site.run(0, "topic create unmatched --partitions 1");
        standby.run(0, "mirror create dr --source " + site.cluster.bootstrapServers());
        writeEveryKind(site);
        site.write("tiered", "filler", 30);
    }

    private static Stream<Path> disks(Site site) {
        return site.cluster.nodeIds().stream().map(site.cluster::dataDirectory);
    }

    @Test
    void noFileHasTheCustomerAfterwardsAndEveryOtherRecordStays() {
        String repo = " --repo " + directory.resolve("backup");
        try (Site site = new Site(
                        directory.resolve("tier"), EmbeddedCluster.builder().nodes(3));
                Site standby = new Site(null)) {
            fill(site, standby);
            await().atMost(PATIENCE)
                    .until(() -> !SEARCH.filesUnder(directory.resolve("tier")).isEmpty());
            site.run(0, "backup run" + repo);
            await().atMost(PATIENCE).ignoreExceptions().until(() -> TOPICS.stream()
                    .allMatch(topic -> standby.read(topic).equals(site.read(topic))));
            Map<String, List<String>> before = new HashMap<>();
            TOPICS.forEach(topic -> before.put(topic, others(site, topic)));
            List<Path> places = Stream.of(
                            disks(site),
                            disks(standby),
                            Stream.of(directory.resolve("backup"), directory.resolve("tier")))
                    .flatMap(paths -> paths)
                    .toList();
            assertThat(places)
                    .allSatisfy(place -> assertThat(SEARCH.filesUnder(place)).isNotEmpty());

            AtomicBoolean stops = new AtomicBoolean();
            CompletableFuture<Integer> clients = CompletableFuture.supplyAsync(() -> keepRunning(site, stops));
            site.cluster.kill(3);
            String erased = site.run(
                    3, "topic erase plain table tiered unmatched --reason ticket --yes --key " + CUSTOMER + repo);
            String id = erased.replaceFirst("(?s).*as erasure (\\w+).*", "$1");
            assertThat(erased)
                    .contains("Erased 30 records", "24 in the repository", "broker 3 is fenced")
                    .doesNotContain("cannot select");
            assertThat(TOPICS).allSatisfy(topic -> assertThat(
                            site.run(0, "consume " + topic) + site.run(0, "consume " + topic + " --retracted " + id))
                    .doesNotContain(CUSTOMER));
            assertThat(site.run(3, "topic erasures")).containsPattern("broker-3 +pending +it is down");
            site.cluster.start(3);
            assertThat(site.run(0, "topic erasures --wait --timeout 2m"))
                    .contains("replicas", "tier", "standby-", "backup-")
                    .doesNotContain("pending");
            stops.set(true);

            assertThat(clients.join()).isPositive();
            assertThat(places)
                    .allSatisfy(place -> assertThat(SEARCH.filesUnder(place)).isEmpty());
            site.run(
                    0,
                    "backup restore --yes --topic plain|table|tiered"
                            + " --rename plain=plain2 --rename table=table2 --rename tiered=tiered2" + repo);
            for (String topic : TOPICS) {
                List<String> kept = Objects.requireNonNull(before.get(topic));
                assertThat(site.read(topic + "2")).isEqualTo(kept);
                assertThat(site.read(topic)).startsWith(kept.toArray(String[]::new));
                assertThat(standby.read(topic)).startsWith(kept.toArray(String[]::new));
            }
            assertThat(standby.run(0, "mirror describe dr")).doesNotContainIgnoringCase("stopped");
            assertThat(site.run(0, "backup run" + repo)).doesNotContain("again");
            assertThat(site.cluster.faults()).isEmpty();
        }
    }
}
