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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a topic that sets nothing gets. */
@Timeout(120)
class TopicDefaultsTest {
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
        String oldId = TopicJson.uuid(ADMIN.describeTopics(List.of("orders")).get(0).getTopicId());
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
    void aTopicFromBeforeASecondBrokerJoinedGetsAReplicaThere() {
        try (EmbeddedCluster cluster = EmbeddedCluster.builder().voters(1).brokers(2).start();
                Admin admin = Admin.create(cluster.clientConfig())) {
            cluster.stop(2);
            admin.unregisterBroker(2);
            await().until(() -> admin.describeCluster().getBrokersCount() == 1);
            admin.createTopic("chosen", 1, 1, Map.of());
            assertThat(admin.createTopic("early", 2, 0, Map.of()).getPartitions(0).getReplicasList()).hasSize(1);

            cluster.start(2);

            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(admin.describeTopics(List.of("early")).get(0).getPartitionsList())
                            .allMatch(partition -> partition.getIsrCount() == 2 && partition.getMinIsr() == 2));
            assertThat(admin.describeTopics(List.of("chosen")).get(0).getPartitions(0).getReplicasList()).hasSize(1);
        }
    }

    private static RecordMetadata create(String topic, String value) {
        ADMIN.createTopic(topic, 1, 1, Map.of());
        try (Producer producer = Producer.create(
                CLUSTER.clientConfig().with("acks", "1").with("enable.idempotence", "false"))) {
            return producer.send(ProducerRecord.of(topic, null, value.getBytes(UTF_8))).join();
        }
    }

    private static String records(String topic) {
        return run(0, "consume " + topic + " --from earliest --max 1").out();
    }

    private static CommandRun run(int exitCode, String command) {
        CommandRun run =
                CommandRun.of(new NetworkClients(), (command + " --bootstrap-server " + CLUSTER.address(1)).split(" "));
        assertThat(run.exitCode()).as("%s: %s", command, run.err()).isEqualTo(exitCode);
        return run;
    }
}
