// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.client.Header;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.consumer.RebalanceListener;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.console.view.Routes;
import io.tidemark.security.Acls;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclResourceType;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The console's routes on a secured cluster. */
class ConsoleTest {
    private static final int RECORDS = 120;
    private static final long START_MS = System.currentTimeMillis() - 60_000;
    private static final EmbeddedCluster CLUSTER =
            EmbeddedCluster.secure(1, Map.of("transaction.state.log.num.partitions", "1"));
    private static final Console ADMIN = new Console(CLUSTER.clientConfig());

    @BeforeAll
    static void fill() {
        ADMIN.source.admin().createTopic("orders", 2, 1, Map.of());
        ADMIN.source.admin().createTopic("salaries", 1, 1, Map.of());
        try (Producer producer = Producer.create(CLUSTER.clientConfig())) {
            for (int i = 0; i < 2 * RECORDS; i++) {
                var unused = producer.send(new ProducerRecord(
                        "orders", OptionalInt.of(i % 2), OptionalLong.of(START_MS + i), null, new byte[1], List.of()));
            }
        }
        try (GroupAdmin groups = ADMIN.source.newGroupAdmin()) {
            groups.alterGroupOffsets("billing", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(20)));
        }
    }

    @AfterAll
    static void stop() {
        ADMIN.close();
        CLUSTER.close();
    }

    @Test
    void everyRouteResponds() {
        for (String route : Routes.of(ADMIN.source).keySet()) {
            assertThat(ADMIN.get(
                            route + "?partition=0&offset=0&name=" + (route.equals("group") ? "billing" : "orders")))
                    .as(route)
                    .startsWith("200");
        }
        assertThat(ADMIN.get("group?name=billing")).contains("\"lag\":\"100\"", "lagMs");
        assertThat(ADMIN.get("topic?name=missing")).startsWith("404");
    }

    @Test
    @Tag("ci")
    void browsesRecordsFromEitherEndAnOffsetOrATime() {
        assertThat(offsets("")).hasSize(50).startsWith(119, 119, 118).endsWith(95);
        assertThat(offsets("partition=0&from=oldest")).hasSize(50).startsWith(0).endsWith(49);
        assertThat(offsets("partition=0&from=before&offset=3")).containsExactly(2, 1, 0);
        assertThat(offsets("partition=0&from=offset&offset=118")).containsExactly(118, 119);
        assertThat(offsets("partition=0&from=offset&offset=" + Long.MAX_VALUE)).isEmpty();
        assertThat(offsets("from=time&time=" + (START_MS + 237))).containsExactly(118, 119, 119);
    }

    @Test
    @Tag("ci")
    void listsTheRangesOfRetractionsUntilAndAfterTheyAreReinstated() {
        List<Retraction> rows = List.of(Retraction.newBuilder()
                .setId("bad-hour")
                .setTopicId(ADMIN.source
                        .admin()
                        .createTopic("prices", 1, 1, Map.of())
                        .getTopicId())
                .setReason("wrong currency")
                .addSpans(RetractedSpan.newBuilder().setStartOffset(3).setEndOffset(5))
                .addSpans(RetractedSpan.newBuilder().setStartOffset(8).setEndOffset(10))
                .build());
        try (RetractionClient client = new RetractionClient(CLUSTER.clientConfig())) {
            client.change(RetractionChange.RETRACTION_CHANGE_RETRACT, rows);
            assertThat(ADMIN.get("retractions?name=prices"))
                    .contains("\"hiding\":1", "\"firstOffset\":\"3\"", "\"lastOffset\":\"9\"", "wrong currency");
            assertThat(ADMIN.get("retractions?name=orders")).contains("\"hiding\":0", "\"items\":[]");

            client.change(RetractionChange.RETRACTION_CHANGE_REINSTATE, rows);
            assertThat(ADMIN.get("retractions?name=prices")).contains("\"hiding\":0", "\"reinstated\":true");
        }
    }

    @Test
    @Tag("ci")
    void anOpenTransactionShowsInTheLastStableOffsetAndNotAmongTheRecords() {
        ADMIN.source.admin().createTopic("held", 1, 1, Map.of());
        try (TransactionalProducer producer = TransactionalProducer.create(
                CLUSTER.clientConfig().with("transactional.id", "held").with("transaction.timeout.ms", "10m"))) {
            producer.begin();
            producer.send(ProducerRecord.of("held", null, new byte[1])).join();

            // The console caches the topics.
            Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(
                            ADMIN.get("partitions?name=held"))
                    .contains("\"end\":\"1\"", "\"lastStableOffset\":\"0\""));
            assertThat(ADMIN.get("records?name=held")).contains("\"items\":[]", "\"gaps\":[]");
        }
    }

    @Test
    @Tag("ci")
    void aGroupBehindAnOpenTransactionShowsBothEndsAndNamesIt() {
        ADMIN.source.admin().createTopic("stuck", 1, 1, Map.of());
        try (TransactionalProducer producer = TransactionalProducer.create(CLUSTER.clientConfig()
                        .with("transactional.id", "forgotten")
                        .with("transaction.timeout.ms", "10m"));
                GroupAdmin groups = ADMIN.source.newGroupAdmin()) {
            groups.alterGroupOffsets("waiting", Map.of(new TopicPartition("stuck", 0), new OffsetAndMetadata(0)));
            producer.begin();
            producer.send(ProducerRecord.of("stuck", null, new byte[] {'x'})).join();

            Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(
                            ADMIN.get("group?name=waiting"))
                    .contains(
                            "\"end\":\"0\"",
                            "\"highWatermark\":\"1\"",
                            "\"lag\":\"1\"",
                            "\"cause\":\"TRANSACTION\",\"name\":\"forgotten\""));
            assertThat(ADMIN.get("groups?q=waiting")).contains("\"lag\":\"1\"", "\"held\":\"1\"");
            assertThat(ADMIN.get("transactions?q=stuck")).contains("forgotten", "\"partitions\":[0]");
            assertThat(ADMIN.get("search?name=stuck&text=x")).contains("\"items\":[]", "\"held\":\"1\"");
            assertThat(ADMIN.get("search?name=stuck&text=x&isolation=read_uncommitted"))
                    .contains("\"text\":\"x\"");
        }
    }

    @Test
    @Tag("ci")
    void aSearchReturnsEveryMatchOnceInBoundedSteps() {
        assertThat(found("")).hasSize(2 * RECORDS).doesNotHaveDuplicates();
        assertThat(found("firstOffset=7&lastOffset=8")).containsExactly("0/7", "0/8", "1/7", "1/8");
        assertThat(found("fromTime=" + (START_MS + 11) + "&untilTime=" + (START_MS + 13)))
                .containsExactly("0/6", "1/5", "1/6");
        assertThat(found("partition=1&firstOffset=119&lastOffset=" + Long.MAX_VALUE))
                .containsExactly("1/119");
        assertThat(found("key=absent")).isEmpty();
        assertThat(ADMIN.get("search?name=orders&firstOffset=2&lastOffset=1")).startsWith("400");
    }

    private static List<String> found(String conditions) {
        List<String> found = new ArrayList<>();
        String cursor = "";
        int progress = 0;
        while (progress < 1_000) {
            JsonObject step = JsonParser.parseString(ADMIN.get("search?name=orders&" + conditions + cursor)
                            .substring(4))
                    .getAsJsonObject();
            assertThat(step.getAsJsonArray("items")).hasSizeLessThanOrEqualTo(50);
            step.getAsJsonArray("items")
                    .forEach(item -> found.add(item.getAsJsonObject().get("partition") + "/"
                            + item.getAsJsonObject().get("offset").getAsString()));
            assertThat(step.get("progress").getAsInt()).isGreaterThanOrEqualTo(progress);
            progress = step.get("progress").getAsInt();
            JsonObject next = step.getAsJsonObject("next");
            cursor = next == null
                    ? ""
                    : "&nextPartition=" + next.get("partition") + "&nextOffset="
                            + next.get("offset").getAsString() + "&nextEnd="
                            + next.get("end").getAsString();
        }
        return found;
    }

    @Test
    @Tag("ci")
    void theGroupListCountsNoLagAfterTheLastCommittedRecord() {
        ADMIN.source.admin().createTopic("ended", 1, 1, Map.of());
        try (TransactionalProducer producer = TransactionalProducer.create(CLUSTER.clientConfig()
                        .with("transactional.id", "ended")
                        .with("transaction.timeout.ms", "10m"));
                GroupAdmin groups = ADMIN.source.newGroupAdmin()) {
            for (boolean commits : List.of(true, false)) {
                producer.begin();
                producer.send(ProducerRecord.of("ended", null, new byte[1])).join();
                if (commits) {
                    producer.commit();
                } else {
                    producer.abort();
                }
            }
            for (int offset = 0; offset < 3; offset++) {
                groups.alterGroupOffsets(
                        "at-" + offset, Map.of(new TopicPartition("ended", 0), new OffsetAndMetadata(offset)));
            }
        }

        Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(ADMIN.get("groups"))
                .containsPattern("at-0[^}]*\"lag\":\"1\"")
                .containsPattern("at-1[^}]*\"lag\":\"0\"")
                .containsPattern("at-2[^}]*\"lag\":\"0\""));
    }

    @Test
    @Tag("ci")
    void aMemberThatIsStuckBeforeItsFirstCommitIsShownAndNamed() {
        try (GroupConsumer stuck = GroupConsumer.create(CLUSTER.clientConfig()
                .with("group.id", "starter")
                .with("auto.offset.reset", "earliest")
                .with("enable.auto.commit", "false"))) {
            stuck.subscribe(List.of("orders"), RebalanceListener.NONE);
            Awaitility.await().pollInSameThread().atMost(Duration.ofMinutes(1)).until(() -> !stuck.poll(
                            Duration.ofMillis(100))
                    .isEmpty());
            assertThat(ADMIN.get("groups?q=starter"))
                    .contains("\"partitions\":2,\"lag\":\"240\"", "\"withoutCommit\":2");

            stuck.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(RECORDS)));
            assertThat(ADMIN.get("group?name=starter"))
                    .contains(
                            "\"withoutCommit\":1",
                            "\"partition\":1,\"range\":{\"start\":\"0\",\"end\":\"120\"},\"lag\":\"120\"",
                            "\"assignment\":[{\"topic\":\"orders\",\"partition\":0},",
                            "NO_FIRST_COMMIT");
        }
    }

    @Test
    @Tag("ci")
    void groupsAreSortedByLagAcrossPagesAndSelectedByTopic() {
        TopicPartition salaries = new TopicPartition("salaries", 0);
        try (GroupAdmin groups = ADMIN.source.newGroupAdmin()) {
            for (int i = 10; i <= 31; i++) {
                groups.alterGroupOffsets(
                        "team-" + i, Map.of(new TopicPartition("orders", 1), new OffsetAndMetadata(RECORDS - i)));
            }
            groups.alterGroupOffsets("team-17", Map.of(salaries, new OffsetAndMetadata(0)));
        }

        assertThat(ADMIN.get("groups?q=team&sort=lag"))
                .startsWith("200 {\"items\":[{\"id\":\"team-31\"")
                .doesNotContain("team-11");
        assertThat(ADMIN.get("groups?topic=salaries"))
                .contains("team-17", "\"partitions\":1,\"lag\":\"0\"", "\"total\":1,\"unexamined\":0");
    }

    @Test
    @Tag("ci")
    void oneRecordIsShownAndDownloadedWhole() {
        ADMIN.source.admin().createTopic("dead", 1, 1, Map.of());
        byte[] trace = ("at frame\n".repeat(5_000) + "Caused by").getBytes(StandardCharsets.UTF_8);
        try (Producer producer = Producer.create(CLUSTER.clientConfig())) {
            List<Header> headers = Collections.nCopies(21, new Header("trace", trace));
            producer.send(new ProducerRecord("dead", OptionalInt.of(0), OptionalLong.empty(), null, trace, headers))
                    .join();
        }

        assertThat(ADMIN.get("records?name=dead")).doesNotContain("Caused by");
        assertThat(ADMIN.get("record?name=dead&offset=0").split("Caused by", -1))
                .hasSize(23);
        assertThat(ADMIN.get("download?name=dead&offset=0"))
                .contains(Base64.getEncoder().encodeToString(trace))
                .doesNotContain("keyBase64");
        assertThat(ADMIN.get("record?name=dead&offset=1")).startsWith("404");
        assertThat(ADMIN.get("record?name=orders&offset=1")).startsWith("400");
    }

    @Test
    @Tag("ci")
    void theNewestAndOldestRecordsOfAWideTopicAreFoundInAnyPartition() {
        int partitions = 54;
        ADMIN.source.admin().createTopic("wide", partitions, 1, Map.of());
        try (TransactionalProducer producer = TransactionalProducer.create(
                CLUSTER.clientConfig().with("transactional.id", "wide").with("transaction.timeout.ms", "10m"))) {
            producer.begin();
            for (int i = 0; i < partitions; i++) {
                // The last two partitions have the newest and the oldest record.
                long timeMs = START_MS + (i + 1) % partitions;
                var unused = producer.send(new ProducerRecord(
                        "wide", OptionalInt.of(i), OptionalLong.of(timeMs), null, new byte[1], List.of()));
            }
            producer.commit();
            producer.begin();
            producer.send(new ProducerRecord(
                            "wide", OptionalInt.of(52), OptionalLong.empty(), null, new byte[1], List.of()))
                    .join();
            producer.abort();
        }

        Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            String newest = ADMIN.get("records?name=wide");
            assertThat(newest).contains("\"gaps\":[],\"held\":\"0\"");
            assertThat(numbers(newest, "\"partition\":(\\d+)"))
                    .hasSize(50)
                    .startsWith(52, 51)
                    .endsWith(3);
            assertThat(numbers(ADMIN.get("records?name=wide&from=oldest"), "\"partition\":(\\d+)"))
                    .hasSize(50)
                    .startsWith(53, 0, 1);
        });
    }

    @Test
    @Tag("ci")
    void aTailReturnsEachNewRecordOnceAndCountsWhatItSkips() {
        ADMIN.source.admin().createTopic("live", 2, 1, Map.of());
        String step;
        try (Producer producer = Producer.create(CLUSTER.clientConfig())) {
            ProducerRecord record =
                    new ProducerRecord("live", OptionalInt.of(1), OptionalLong.empty(), null, new byte[1], List.of());
            producer.send(record).join();
            step = ADMIN.get("tail?name=live");
            assertThat(step).contains("\"items\":[]");

            producer.send(record).join();
            step = stepAfter("live", step);
            assertThat(step).containsOnlyOnce("\"offset\"").contains("\"skipped\":\"0\"");

            for (int i = 0; i < 60; i++) {
                var unused = producer.send(record);
            }
        }
        assertThat(stepAfter("live", step)).contains("\"offset\":\"61\"", "\"skipped\":\"10\"");
        assertThat(ADMIN.get("tail?name=live&cursor=x")).startsWith("400");
    }

    @Test
    void aTailMissesNothingSilentlyWhenItsTopicChanges() {
        Admin admin = ADMIN.source.admin();
        admin.createTopic("changing", 1, 1, Map.of());
        write("changing", 0, "old");
        String step = ADMIN.get("tail?name=changing");

        admin.addPartitions("changing", 2);
        write("changing", 1, "added");
        step = stepAfter("changing", step);
        assertThat(step).containsOnlyOnce("\"offset\"").contains("added", "\"gaps\":[]");

        write("changing", 0, "trimmed");
        admin.deleteRecords(Map.of(new TopicPartition("changing", 0), 2L));
        step = stepAfter("changing", step);
        assertThat(step).contains("\"items\":[]", "deleted before they were shown");

        admin.deleteTopic("changing");
        admin.createTopic("changing", 1, 1, Map.of());
        write("changing", 0, "reborn");
        assertThat(stepAfter("changing", step)).contains("reborn", "created again", "\"isNewTopic\":true");
        admin.deleteTopic("changing");
    }

    private static String stepAfter(String topic, String step) {
        return ADMIN.get(
                "tail?name=" + topic + "&cursor=" + step.replaceFirst("(?s).*\"cursor\":\"([^\"]*)\".*", "$1"));
    }

    private static void write(String topic, int partition, String value) {
        try (Producer producer = Producer.create(CLUSTER.clientConfig())) {
            byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
            producer.send(new ProducerRecord(
                            topic, OptionalInt.of(partition), OptionalLong.empty(), null, bytes, List.of()))
                    .join();
        }
    }

    @Test
    void aLagThatLeavesOutAHiddenTopicIsNotZero() {
        Admin admin = ADMIN.source.admin();
        admin.security()
                .createAcls(List.of(
                        Acls.allow(
                                "User:oncall",
                                AclOperation.ACL_OPERATION_DESCRIBE,
                                AclResourceType.ACL_RESOURCE_TYPE_TOPIC,
                                "salaries"),
                        Acls.allow(
                                "User:oncall",
                                AclOperation.ACL_OPERATION_DESCRIBE,
                                AclResourceType.ACL_RESOURCE_TYPE_GROUP,
                                "mixed")));
        try (GroupAdmin groups = ADMIN.source.newGroupAdmin();
                Console oncall = new Console(CLUSTER.security().certificateConfig("oncall"))) {
            OffsetAndMetadata start = new OffsetAndMetadata(0);
            groups.alterGroupOffsets(
                    "mixed", Map.of(new TopicPartition("orders", 0), start, new TopicPartition("salaries", 0), start));
            try {
                for (String route : List.of("groups?q=mixed&sort=lag", "group?name=mixed")) {
                    assertThat(oncall.get(route))
                            .containsPattern("\"id\":\"mixed\"[^}]*\"hidesTopics\":true")
                            .doesNotContainPattern("\"id\":\"mixed\"[^}]*\"lag\"");
                }
                assertThat(oncall.get("groups?topic=salaries")).contains("\"lag\":\"0\"", "\"hidesTopics\":false");
            } finally {
                groups.deleteGroup("mixed");
            }
        }
    }

    @Test
    void aCommitBeyondTheEndIsNoLagOfZero() {
        try (GroupAdmin groups = ADMIN.source.newGroupAdmin()) {
            groups.alterGroupOffsets("ahead", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1 << 20)));
            try {
                for (String route : List.of("groups?q=ahead&sort=lag", "group?name=ahead")) {
                    assertThat(ADMIN.get(route))
                            .contains("\"id\":\"ahead\"")
                            .doesNotContainPattern("\"id\":\"ahead\"[^}]*\"lag\"");
                }
            } finally {
                groups.deleteGroup("ahead");
            }
        }
    }

    @Test
    void showsOnlyWhatTheCallerMaySee() {
        ADMIN.source
                .admin()
                .security()
                .createAcls(List.of(Acls.allow(
                        "User:guest",
                        AclOperation.ACL_OPERATION_DESCRIBE,
                        AclResourceType.ACL_RESOURCE_TYPE_TOPIC,
                        "orders")));
        try (Console guest = new Console(CLUSTER.security().certificateConfig("guest"))) {
            for (String route : List.of("map", "topics", "partitions?name=orders")) {
                assertThat(guest.get(route))
                        .startsWith("200")
                        .contains("orders")
                        .doesNotContain("salaries");
            }
            for (String route : List.of(
                    "records?name=orders",
                    "search?name=orders",
                    "record?name=orders&partition=0&offset=0",
                    "download?name=orders&partition=0&offset=0",
                    "tail?name=orders&cursor=other_0t0_",
                    "configs?name=orders",
                    "topic?name=salaries",
                    "group?name=billing",
                    "health",
                    "quorum",
                    "protection",
                    "mirrors",
                    "backups")) {
                assertThat(guest.get(route)).as(route).startsWith("403").contains("DENIED");
            }
        }
        try (Console stranger = new Console(CLUSTER.security().passwordConfig("guest", "wrong"))) {
            assertThat(stranger.get("cluster")).contains("LOGIN_FAILED");
        }
    }

    private static List<Integer> offsets(String query) {
        String response = ADMIN.get("records?name=orders&" + query);
        assertThat(response).contains("\"gaps\":[]");
        return numbers(response, "\"offset\":\"(\\d+)\"");
    }

    private static List<Integer> numbers(String response, String pattern) {
        return Pattern.compile(pattern)
                .matcher(response)
                .results()
                .map(match -> Integer.parseInt(match.group(1)))
                .toList();
    }
}
