// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static io.tidemark.integration.kafka.DataClients.producer;
import static io.tidemark.integration.kafka.FullVolumeTest.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.client.admin.Admin;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.TransactionState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Broker 2 has a volume of 64 MiB, and the others have plenty. Skipped where the process may not mount one. */
@Tag("full")
@Timeout(120)
class OneFullBrokerTest {
    private static final String TOPIC = "t";
    private static final String ID = "stuck";

    private Path volume = Path.of("");
    private boolean isMounted;

    @BeforeEach
    void mount(@TempDir Path directory) throws Exception {
        volume = directory;
        isMounted = run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", volume.toString());
        assumeTrue(isMounted);
    }

    @AfterEach
    void unmount() throws Exception {
        assertThat(!isMounted || run("umount", "-l", volume.toString())).isTrue();
    }

    private EmbeddedCluster start(int nodes) {
        return EmbeddedCluster.builder()
                .nodes(nodes)
                .set("replica.lag.time.max.ms", "5000")
                .set("log.retention.check.interval.ms", "500")
                .set("transaction.state.log.num.partitions", "1")
                .set("offsets.topic.num.partitions", "3")
                .set(2, "log.dirs", volume.resolve("data").toString())
                .start();
    }

    @Test
    void aTransactionThatFilledTheFollowerEndsWithoutALowerMinimumIsr() throws Exception {
        try (EmbeddedCluster cluster = start(2);
                Admin admin = Admin.create(cluster.clientConfig())) {
            createTopic(cluster);
            fillBehindAnOpenTransaction(cluster);

            admin.transactions().abort(admin.transactions().describe(ID));

            await(() ->
                    admin.transactions().describe(ID).getState() == TransactionState.TRANSACTION_STATE_COMPLETE_ABORT);
            try (var producer = producer(cluster.kafkaBootstrap(), Map.of("acks", "all"))) {
                producer.send(new ProducerRecord<>(TOPIC, "again")).get();
            }
            assertThat(cluster.faults()).isEmpty();
        }
    }

    @Test
    void itsGroupsCommitOnTheOtherBrokers() throws Exception {
        try (EmbeddedCluster cluster = start(3)) {
            createTopic(cluster);
            commitAtEveryCoordinator(cluster);
            // Less than half of the headroom stays free only once the voter has released its reserve.
            await(() -> {
                boolean isUsedUp = Files.size(volume.resolve("data/quorum-reserve")) <= 4 << 20;
                while (volume.toFile().getUsableSpace() > 6 << 20) {
                    Files.write(Files.createTempFile(volume, "other", ""), new byte[1 << 20]);
                }
                return isUsedUp;
            });

            commitAtEveryCoordinator(cluster);

            assertThat(cluster.faults()).isEmpty();
        }
    }

    private static void commitAtEveryCoordinator(EmbeddedCluster cluster) throws Exception {
        try (var kafka = kafka(cluster)) {
            for (String group : List.of("a", "b", "c")) {
                kafka.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0)))
                        .all()
                        .get();
            }
        }
    }

    private static org.apache.kafka.clients.admin.Admin kafka(EmbeddedCluster cluster) {
        return org.apache.kafka.clients.admin.Admin.create(Map.of("bootstrap.servers", cluster.kafkaBootstrap()));
    }

    private static void createTopic(EmbeddedCluster cluster) throws Exception {
        // Only such a topic takes writes with acks=1 that its full follower lacks.
        NewTopic topic = new NewTopic(TOPIC, Map.of(0, List.of(1, 2)))
                .configs(Map.of(
                        "durability",
                        "replicated",
                        "min.insync.replicas",
                        "2",
                        "retention.bytes",
                        "4000000",
                        "segment.bytes",
                        "1048576"));
        try (var kafka = kafka(cluster)) {
            kafka.createTopics(Set.of(topic)).all().get();
        }
    }

    private static void fillBehindAnOpenTransaction(EmbeddedCluster cluster) throws Exception {
        var open =
                producer(cluster.kafkaBootstrap(), Map.of("transactional.id", ID, "transaction.timeout.ms", 900_000));
        try (var plain = producer(cluster.kafkaBootstrap(), Map.of("acks", "1", "enable.idempotence", false))) {
            open.initTransactions();
            open.beginTransaction();
            open.send(new ProducerRecord<>(TOPIC, "open")).get();
            for (int i = 0; i < 120; i++) {
                plain.send(new ProducerRecord<>(TOPIC, "x".repeat(500_000))).get();
            }
        } finally {
            open.close(Duration.ZERO);
        }
    }
}
