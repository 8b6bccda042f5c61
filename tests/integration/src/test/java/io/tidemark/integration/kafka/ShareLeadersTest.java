// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.Acknowledgement;
import io.tidemark.client.consumer.ShareConsumer;
import io.tidemark.client.consumer.ShareRecord;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.integration.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.SharePartitionActivity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** One worker at a time reads from three leaders, which have two partitions each. */
@Tag("ci")
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ShareLeadersTest {
    private static final int PARTITIONS = 6;
    private static final int JOBS = 40;

    private static EmbeddedCluster cluster;
    private static Admin admin;
    private static GroupAdmin groups;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.of(3, Map.of("offsets.topic.num.partitions", "1"));
        admin = Admin.create(cluster.clientConfig());
        groups = GroupAdmin.create(cluster.clientConfig());
        fill("jobs", PARTITIONS, 3);
    }

    @AfterAll
    static void stop() {
        groups.close();
        admin.close();
        cluster.close();
        assertThat(cluster.faults()).isEmpty();
    }

    @Test
    void workersThatTakeOneJobAndEndLockAndUseUpNoOther() {
        startAtTheBeginning("brief");
        for (int run = 0; run < 12; run++) {
            try (ShareConsumer worker = worker("brief", "jobs")) {
                ShareRecord job = next(worker);

                assertThat(job.deliveryCount()).as("%s in run %d", job, run).isOne();
                assertThat(groups.describeSharePartitions("brief").stream()
                                .mapToInt(SharePartitionActivity::getInFlight)
                                .sum())
                        .isOne();
                worker.acknowledge(job, Acknowledgement.ACCEPT);
            }
        }
    }

    @Test
    void everyPartitionOfEveryLeaderGetsItsTurn() {
        startAtTheBeginning("steady");
        List<Integer> served = new ArrayList<>();
        try (ShareConsumer worker = worker("steady", "jobs")) {
            while (served.size() < 2 * JOBS) {
                ShareRecord job = next(worker);
                worker.acknowledge(job, Acknowledgement.ACCEPT);
                worker.commitSync();
                served.add(job.record().partition());
            }
        }

        assertThat(served.subList(served.size() - 2 * PARTITIONS, served.size()))
                .contains(0, 1, 2, 3, 4, 5);
    }

    @Test
    void kafkasConsumerGetsThePartitionsOfALeaderInTurn() {
        fill("pairs", PARTITIONS, 1);
        startAtTheBeginning("kafka");
        List<Integer> served = new ArrayList<>();
        try (var consumer = ShareClients.consumer(
                Map.of("bootstrap.servers", cluster.kafkaBootstrap()),
                "kafka",
                "pairs",
                Map.of("share.acquire.mode", "record_limit", "max.poll.records", 1))) {
            while (served.size() < JOBS) {
                ShareClients.poll(consumer).forEach(record -> served.add(record.partition()));
                consumer.commitSync();
            }
        }

        // The client chooses among the leaders.
        List<Integer> last = served.subList(JOBS / 2, JOBS);
        int leader = leaderOf("pairs", last.get(0));
        assertThat(last.stream()
                        .filter(number -> leaderOf("pairs", number) == leader)
                        .distinct())
                .hasSize(2);
    }

    /** Last, because it moves leaders. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aNewLeaderReportsAndWritesWaitingDeadLettersWithoutAWorker() {
        fill("mail", 1, 3);
        startAtTheBeginning("mailers");
        groups.alterGroupConfigs("mailers", Map.of("errors.deadletterqueue.topic.name", "dlq.mail"), List.of());
        try (ShareConsumer worker = worker("mailers", "mail")) {
            worker.acknowledge(next(worker), Acknowledgement.REJECT);
            worker.commitSync();
        }

        int leader = leaderOf("mail", 0);
        cluster.stop(leader);
        cluster.start(leader);
        cluster.awaitReady();

        Polling.await().ignoreExceptions().untilAsserted(() -> assertThat(groups.describeSharePartitions("mailers"))
                .anyMatch(each -> each.getPendingDeadLetters() == 1));
        assertThat(groups.describeDeadLetterProblems("mailers")).hasSize(1);
        admin.createTopic("dlq.mail", 1, 3, Map.of("errors.deadletterqueue.group.enable", "true"));
        Polling.await()
                .until(() -> groups.describeGroup("mailers").getOffsets(0).getOffset() == 1);
        assertThat(ShareClients.deadLetters(cluster.kafkaBootstrap(), "dlq.mail", 1))
                .hasSize(1);
    }

    private static int leaderOf(String topic, int partition) {
        return admin.describeTopics(List.of(topic))
                .get(0)
                .getPartitions(partition)
                .getLeader();
    }

    private static void fill(String topic, int partitions, int replicas) {
        admin.createTopic(topic, partitions, replicas, Map.of());
        try (Producer producer = Producer.create(cluster.clientConfig())) {
            IntStream.range(0, partitions * JOBS)
                    .mapToObj(job -> producer.send(new ProducerRecord(
                            topic,
                            OptionalInt.of(job % partitions),
                            OptionalLong.empty(),
                            null,
                            new byte[1],
                            List.of())))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static void startAtTheBeginning(String group) {
        groups.alterGroupConfigs(group, Map.of("share.auto.offset.reset", "earliest"), List.of());
    }

    private static ShareConsumer worker(String group, String topic) {
        ShareConsumer worker = ShareConsumer.create(
                cluster.clientConfig().with("group.id", group).with("max.poll.records", "1"));
        worker.subscribe(List.of(topic));
        return worker;
    }

    private static ShareRecord next(ShareConsumer worker) {
        List<ShareRecord> records = new ArrayList<>();
        Polling.await().until(() -> records.addAll(worker.poll(Duration.ofSeconds(1))));
        return records.get(0);
    }
}
