// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.TopicListing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a topic that sets nothing gets. */
@Timeout(120)
class TopicDefaultsTest {
    private static final long HOUR_MS = 3_600_000;
    private static final EmbeddedCluster CLUSTER = EmbeddedCluster.of(1, Map.of("max.broker.partitions", "20"));
    private static final Admin ADMIN = Admin.create(CLUSTER.clientConfig());

    @AfterAll
    static void stop() {
        ADMIN.close();
        CLUSTER.close();
    }

    @Test
    void aWriteWithAcks1IsFsyncedBeforeItIsAcknowledged() {
        assertThat(create("durable", "one").flushed()).isTrue();
    }

    @Test
    void bothTopicsSurviveWhenADeletedOnesNameWasTaken() {
        create("payments", "old");
        assertThat(run(0, "topic delete payments").err()).contains("topic undelete payments");
        create("payments", "new");

        CommandRun undelete = run(3, "topic undelete payments");

        String beside = undelete.out().replaceAll("(?s).* as (\\S+)\\.\n", "$1");
        assertThat(beside).startsWith("payments.undeleted-");
        assertThat(undelete.err()).contains("a newer topic has taken the name payments", beside);
        assertThat(records(beside)).isEqualTo("old\n");
        assertThat(records("payments")).isEqualTo("new\n");
    }

    @Test
    void aNameThatSeveralTopicsHadSelectsNoneOfThem() {
        create("orders", "old");
        String oldId =
                TopicJson.uuid(ADMIN.describeTopics(List.of("orders")).get(0).getTopicId());
        run(0, "topic delete orders");
        create("orders", "new");
        assertThat(run(1, "topic delete orders --purge").err()).contains("2 topics", oldId);
        run(0, "topic delete orders");

        assertThat(run(1, "topic undelete orders").err()).contains("2 topics", oldId);
        run(0, "topic undelete orders --id " + oldId);

        assertThat(records("orders")).isEqualTo("old\n");
    }

    @Test
    void aPurgeEndsTheGracePeriod() {
        create("live", "one");
        create("deleted", "one");
        run(0, "topic delete deleted");

        run(0, "topic delete live --purge");
        run(0, "topic delete deleted --purge");

        assertThat(ADMIN.listDeletedTopics()).extracting(TopicListing::getName).doesNotContain("live", "deleted");
        assertThat(run(1, "topic undelete live").err()).contains("no deleted topic live");
    }

    @Test
    void theLimitOnPartitionsBindsAClusterWithoutUsers() {
        assertThat(run(1, "topic create many --partitions 21").err()).contains("max.broker.partitions is 20");
    }

    @Test
    void aBrokersOwnLimitAppliesWhicheverBrokerGetsTheRequest() {
        try (EmbeddedCluster cluster = EmbeddedCluster.builder()
                .nodes(1)
                .brokers(1)
                .set(1, "max.broker.partitions", "4")
                .set(2, "max.broker.partitions", "3")
                .start()) {
            for (String address : cluster.bootstrapServers().split(",", -1)) {
                String line = "topic create many --partitions 5 --replication-factor 2 --bootstrap-server " + address;
                assertThat(CommandRun.of(new NetworkClients(), line.split(" ")).err())
                        .contains("max.broker.partitions is 4");
                assertThat(CommandRun.of(
                                        new NetworkClients(),
                                        line.replace("partitions 5", "partitions 4")
                                                .split(" "))
                                .err())
                        .contains("broker 2 would have 4 partitions", "max.broker.partitions is 3");
            }
        }
    }

    @Test
    void aNewTopicTakesADeletedOnesPlaceButNotItsRecords() {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of("max.broker.partitions", "6"))) {
            run(cluster, 0, "topic create precious --partitions 2");
            run(cluster, 0, "topic delete precious");
            run(cluster, 0, "topic create big --partitions 5");

            assertThat(run(cluster, 1, "topic undelete precious").err()).contains("max.broker.partitions is 6");
            run(cluster, 0, "topic delete big");
            run(cluster, 0, "topic undelete precious");
        }
    }

    @Test
    void aTopicFromBeforeASecondBrokerJoinedGetsAReplicaThere() {
        try (EmbeddedCluster cluster =
                        EmbeddedCluster.builder().voters(1).brokers(2).start();
                Admin admin = Admin.create(cluster.clientConfig())) {
            cluster.stop(2);
            admin.unregisterBroker(2);
            await().until(() -> admin.describeCluster().getBrokersCount() == 1);
            admin.createTopic("chosen", 1, 1, Map.of());
            assertThat(admin.createTopic("early", 2, 0, Map.of())
                            .getPartitions(0)
                            .getReplicasList())
                    .hasSize(1);

            cluster.start(2);

            await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> assertThat(
                            admin.describeTopics(List.of("early")).get(0).getPartitionsList())
                    .allMatch(partition -> partition.getIsrCount() == 2 && partition.getMinIsr() == 2));
            assertThat(admin.describeTopics(List.of("chosen"))
                            .get(0)
                            .getPartitions(0)
                            .getReplicasList())
                    .hasSize(1);
        }
    }

    private static RecordMetadata create(String topic, String value) {
        ADMIN.createTopic(topic, 1, 1, Map.of());
        try (Producer producer =
                Producer.create(CLUSTER.clientConfig().with("acks", "1").with("enable.idempotence", "false"))) {
            return producer.send(ProducerRecord.of(topic, null, value.getBytes(UTF_8)))
                    .join();
        }
    }

    private static String records(String topic) {
        return run(0, "consume " + topic + " --from earliest --max 1").out();
    }

    private static CommandRun run(int exitCode, String command) {
        return run(CLUSTER, exitCode, command);
    }

    private static CommandRun run(EmbeddedCluster cluster, int exitCode, String command) {
        CommandRun run =
                CommandRun.of(new NetworkClients(), (command + " --bootstrap-server " + cluster.address(1)).split(" "));
        assertThat(run.exitCode()).as("%s: %s", command, run.err()).isEqualTo(exitCode);
        return run;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "topic alter NAME --set retention.ms=30   | delete up to 1 record(s) of NAME after 0.03s",
                "config set --topic NAME retention.ms=1h  | delete up to 1 record(s) of NAME after 1h",
                "topic alter NAME --set retention.bytes=1 | delete the oldest records of NAME",
                "topic alter NAME --set cleanup.policy=compact | let compaction delete"
            })
    void aConfigThatDeletesRecordsNeedsConsent(String template, String plan) {
        String name = "shrunk" + Integer.toHexString(template.hashCode());
        createOld(name);
        String command = template.replace("NAME", name);

        assertThat(run(2, command).err()).contains(plan.replace("NAME", name), "--yes");
        assertThat(run(0, command + " --dry-run").err()).startsWith("would ").contains(plan.replace("NAME", name));
        assertThat(configs(name)).isEmpty();

        run(0, command + " --yes");
        assertThat(configs(name)).hasSize(1);
        run(0, "topic delete " + name + " --purge");
    }

    @Test
    void aConfigThatDeletesNoRecordNeedsNoConsent() {
        createOld("roomy");

        run(0, "topic alter roomy --set retention.ms=3d --set retention.bytes=1GB");
        run(0, "topic alter roomy --remove retention.ms --set delete.retention.ms=1");

        assertThat(configs("roomy")).containsOnlyKeys("retention.bytes", "delete.retention.ms");
    }

    @Test
    void aRetentionOfSecondsNeedsConsentBeforeThereAreRecords() {
        ADMIN.createTopic("empty", 1, 1, Map.of());

        assertThat(run(2, "topic alter empty --set retention.ms=30").err()).contains("30 ms", "such as 30d");
        assertThat(run(2, "topic alter empty --set retention.bytes=500").err()).contains("500 B", "such as 500GB");
        assertThat(run(2, "config set retention.bytes=0").err()).contains("-1 for no limit");
        run(0, "topic alter empty --set retention.ms=30s");
    }

    @Test
    void aNewTopicWithARetentionOfSecondsNeedsConsent() {
        String command = "topic create brief --config retention.ms=30";

        assertThat(run(2, command).err()).contains("30 ms", "such as 30d", "--yes");
        assertThat(run(0, command + " --dry-run").err()).startsWith("would ");
        assertThat(run(0, "topic create brief --dry-run").err()).startsWith("would create topic brief");
        assertThat(ADMIN.listTopics()).extracting(TopicListing::getName).doesNotContain("brief");

        run(0, command + " --yes");
        run(0, "topic delete brief --purge");
        run(0, command + "d");
        run(0, "topic delete brief --purge");
    }

    @Test
    void aGracePeriodOfSecondsNeedsConsentButNoneAtAllDoesNot() {
        run(0, "topic create fleeting --config delete.grace.ms=0");
        for (String command : List.of("topic create other --config", "topic alter fleeting --set", "config set")) {
            assertThat(run(2, command + " delete.grace.ms=7").err()).contains("7 ms", "such as 7d", "--yes");
        }
        run(0, "topic alter fleeting --set delete.grace.ms=7d");
        run(0, "topic delete fleeting --purge");
    }

    @Test
    void compactingAHeldTopicNeedsConsentBecauseItsReleaseDoesNot() {
        createOld("paused");
        run(0, "topic hold paused");

        assertThat(run(2, "topic alter paused --set cleanup.policy=compact").err())
                .contains("let compaction delete more records of paused");
        assertThat(run(2, "config set cleanup.policy=compact").err()).contains("records of paused");

        run(0, "topic delete paused --purge");
    }

    @Test
    void aDefaultThatDeletesRecordsNeedsConsentHoweverItReachesTheTopic() {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of());
                Admin admin = Admin.create(cluster.clientConfig())) {
            admin.createTopic("inherits", 1, 1, Map.of());
            admin.createTopic("own", 1, 1, Map.of("retention.ms", "-1"));
            admin.createTopic("compacted", 1, 1, Map.of("cleanup.policy", "compact"));
            List.of("inherits", "own", "compacted").forEach(topic -> write(cluster, topic, -2 * HOUR_MS));

            assertThat(run(cluster, 2, "config set retention.ms=1h").err())
                    .contains("of inherits")
                    .doesNotContain("own", "compacted");
            run(cluster, 0, "config set retention.ms=1h --yes");

            assertThat(run(cluster, 2, "topic alter own --remove retention.ms").err())
                    .contains("of own");
            assertThat(run(cluster, 2, "topic alter compacted --set cleanup.policy=delete")
                            .err())
                    .contains("of compacted");
            assertThat(run(cluster, 2, "config set --remove retention.ms").err())
                    .contains("brokers' own");
            run(cluster, 0, "config set --remove retention.bytes");
        }
    }

    @Test
    void aTimestampInTheFutureDoesNotHideARecordFromThePlan() {
        ADMIN.createTopic("future", 1, 1, Map.of("message.timestamp.after.max.ms", "" + Long.MAX_VALUE));
        write(CLUSTER, "future", 1000 * HOUR_MS);

        assertThat(run(2, "topic alter future --set retention.ms=1h").err()).contains("1 record(s) of future");
    }

    @Test
    void aReleaseThatDeletesRecordsNeedsConsent() {
        createOld("held");
        run(0, "topic hold held");
        run(0, "topic release held");
        run(0, "topic hold held");
        run(0, "topic alter held --set retention.ms=1h");

        assertThat(run(2, "topic release held").err()).contains("1 record(s) of held");

        assertThat(ADMIN.describeTopics(List.of("held")).get(0).getStatus().getCleanupHeld())
                .isTrue();
        run(0, "topic release held --yes");
    }

    @Test
    void theOffsetsThatARestoreSkipsAreNotRecordsToDelete(@TempDir Path repo) {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of());
                Admin admin = Admin.create(cluster.clientConfig())) {
            admin.createTopic("sparse", 3, 1, Map.of());
            admin.createTopic("empty", 1, 1, Map.of());
            write(cluster, "sparse", -2 * HOUR_MS);
            run(cluster, 0, "backup run --repo " + repo);
            run(cluster, 0, "topic delete sparse --purge");
            run(cluster, 0, "topic delete empty --purge");
            run(cluster, 0, "backup restore --yes --repo " + repo);

            run(cluster, 0, "topic release sparse");
            run(cluster, 0, "topic release empty");
            run(cluster, 0, "topic alter empty --set cleanup.policy=compact");
            assertThat(run(cluster, 2, "topic alter sparse --set retention.ms=1h")
                            .err())
                    .contains("up to 1 record(s) of sparse");

            run(cluster, 0, "backup restore --replace --again --yes --repo " + repo);
            assertThat(run(cluster, 0, "backup finish --topic empty").out()).contains("it has no records");
            assertThat(run(cluster, 0, "backup finish --topic sparse").out()).contains("only copy");
        }
    }

    @Test
    void aCommandDoesNotActOnAnotherClusterAtTheAddressOfTheNamedOne(@TempDir Path named) throws IOException {
        create("bystander", "one");
        String description = "{\"clusterId\": \"%s\", \"bootstrap\": \"" + CLUSTER.address(1) + "\"}";
        Files.writeString(named.resolve("cluster.json"), description.formatted("stopped"));

        for (String command : List.of("topic trim bystander --all --yes", "consume bystander", "group list")) {
            CommandRun run = CommandRun.of(new NetworkClients(), (command + " --cluster " + named).split(" "));
            assertThat(run.exitCode()).as(command).isEqualTo(1);
            assertThat(run.err()).contains("does not belong to cluster stopped");
        }

        Files.writeString(
                named.resolve("cluster.json"),
                description.formatted(ADMIN.describeCluster().getClusterId()));
        assertThat(run(0, "consume bystander --from earliest --cluster " + named)
                        .out())
                .isEqualTo("one\n");
    }

    private static Map<String, String> configs(String topic) {
        return ADMIN.describeTopics(List.of(topic)).get(0).getConfigsMap();
    }

    private static void createOld(String topic) {
        ADMIN.createTopic(topic, 1, 1, Map.of());
        write(CLUSTER, topic, -2 * HOUR_MS);
    }

    private static void write(EmbeddedCluster cluster, String topic, long fromNowMs) {
        try (Producer producer = Producer.create(cluster.clientConfig())) {
            producer.send(new ProducerRecord(
                            topic,
                            OptionalInt.empty(),
                            OptionalLong.of(System.currentTimeMillis() + fromNowMs),
                            new byte[1],
                            new byte[1],
                            List.of()))
                    .join();
        }
    }
}
