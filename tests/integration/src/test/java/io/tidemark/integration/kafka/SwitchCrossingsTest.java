// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.integration.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.MirrorPartitionState;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.MirrorSwitchOptions;
import io.tidemark.v1.SwitchMirrorRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Redirected clients that miss switches, or use transactions, share groups or tiered topics. Each test has a link of its own. */
@Tag("full")
@Timeout(240)
class SwitchCrossingsTest {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Map<String, String> TIERED =
            Map.of("remote.storage.enable", "true", "local.retention.bytes", "65536", "segment.bytes", "65536");

    private static Site east;
    private static Site west;

    private record Site(EmbeddedCluster cluster, Admin admin, GroupAdmin groups) implements AutoCloseable {
        static Site start(Path store) {
            EmbeddedCluster cluster = EmbeddedCluster.of(
                    1,
                    Map.of(
                            "remote.log.storage.url", store.toString(),
                            "log.retention.check.interval.ms", "200",
                            "offsets.topic.num.partitions", "1",
                            "transaction.state.log.num.partitions", "1"));
            return new Site(cluster, Admin.create(cluster.clientConfig()), GroupAdmin.create(cluster.clientConfig()));
        }

        /** The keys make each record a batch of 10 kB. */
        void write(String topic, int from, int to) throws Exception {
            try (var producer = DataClients.producer(cluster.kafkaBootstrap(), Map.of())) {
                for (String value : values(from, to)) {
                    producer.send(new ProducerRecord<>(topic, 0, "k".repeat(10_000), value))
                            .get();
                }
            }
        }

        /** Of the group that has the topic's name. After a failback, it also has an offset in the diverged topic. */
        long committed(String topic) {
            return groups.describeGroup(topic).getOffsetsList().stream()
                    .filter(offset -> offset.getTopic().equals(topic))
                    .mapToLong(offset -> offset.getOffset())
                    .findAny()
                    .orElse(-1);
        }

        void awaitCopied(String link, long endOffset) {
            eventually(() -> assertThat(
                            admin.mirrors().describe(link).getPartitions(0).getEndOffset())
                    .isEqualTo(endOffset));
        }

        void pause(String link) {
            admin.mirrors().pause(link);
            eventually(() -> assertThat(
                            admin.mirrors().describe(link).getPartitions(0).getState())
                    .isEqualTo(MirrorPartitionState.MIRROR_PARTITION_STATE_PAUSED));
        }

        void switchOver(String link) {
            eventually(() -> admin.mirrors().switchover(link));
        }

        @Override
        public void close() {
            admin.close();
            groups.close();
            cluster.close();
            assertThat(cluster.faults()).isEmpty();
        }
    }

    @BeforeAll
    static void startSites(@TempDir Path eastStore, @TempDir Path westStore) {
        east = Site.start(eastStore);
        west = Site.start(westStore);
    }

    @AfterAll
    static void stopSites() {
        try (Site first = east;
                Site second = west) {
            assertThat(first).isNotSameAs(second);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void consumersOfATieredTopicThatSleepThroughAFailoverAndTheFailbackFindTheFork(boolean incremental)
            throws Exception {
        String topic = "asleep-" + incremental;
        var partition = new io.tidemark.client.TopicPartition(topic, 0);
        mirror(topic, TIERED, topic);
        east.write(topic, 0, 10);
        east.groups.alterGroupOffsets(topic, Map.of(partition, new io.tidemark.client.consumer.OffsetAndMetadata(8)));
        west.awaitCopied(topic, 10);
        eventually(() -> assertThat(west.committed(topic)).isEqualTo(8));
        west.pause(topic);
        east.write(topic, 10, 13);
        try (var kafka = DataClients.consumer(
                        east.cluster.kafkaBootstrap(), topic, Map.of("group.id", topic, "enable.auto.commit", false));
                Consumer idle = Consumer.create(east.cluster.clientConfig().with("fetch.max.wait.ms", "10"))) {
            assertThat(DataClients.values(kafka, 13)).hasSize(13);
            kafka.pause(kafka.assignment());
            idle.assign(List.of(partition));
            idle.seek(partition, 13);
            assertThat(idle.poll(Duration.ofSeconds(3))).isEmpty();

            west.admin.mirrors().failover(topic);
            west.write(topic, 100, 130);
            failBack(topic, incremental);
            east.switchOver(topic);
            eventually(() -> assertThat(east.committed(topic)).isEqualTo(8));

            kafka.commitSync(Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(13, Optional.of(0), "")));
            assertThat(east.committed(topic)).as("a commit of lost records").isEqualTo(14);
            kafka.resume(kafka.assignment());
            assertThat(DataClients.values(kafka, 30)).isEqualTo(values(100, 130));
            assertThat(firstOffsetOrFailure(idle)).matches("14|.*from offset 10 on.*");
        }
    }

    private static String firstOffsetOrFailure(Consumer consumer) {
        List<String> seen = new ArrayList<>();
        Polling.await().until(() -> {
            try {
                consumer.poll(POLL).forEach(record -> seen.add("" + record.offset()));
            } catch (io.tidemark.client.TidemarkException failure) {
                // A fetch under the id from before a full failback fails, and the next poll has fresh metadata.
                if (failure.code() != ErrorCode.ERROR_CODE_INCONSISTENT_TOPIC_ID) {
                    seen.add(failure.getMessage());
                }
            }
            return !seen.isEmpty();
        });
        return seen.get(0);
    }

    @Test
    void aKafkaShareConsumerFollowsASwitchoverAndBackWithoutGettingAcceptedRecordsAgain() throws Exception {
        mirror("jobs", Map.of(), "jobs");
        Map<String, Object> connection = Map.of("bootstrap.servers", east.cluster.kafkaBootstrap());
        try (var admin = org.apache.kafka.clients.admin.Admin.create(connection)) {
            ShareClients.configure(admin, "jobs");
        }
        try (var worker = ShareClients.consumer(connection, "jobs", "jobs", Map.of())) {
            int next = 0;
            for (Site active : List.of(east, west, east)) {
                if (next > 0) {
                    active.switchOver("jobs");
                }
                active.write("jobs", next, next + 1);
                assertThat(ShareClients.poll(worker))
                        .extracting(ConsumerRecord::value)
                        .isEqualTo(values(next, ++next));
                assertThat(worker.commitSync().values()).allMatch(Optional::isEmpty);
                long accepted = next;
                eventually(() -> assertThat(active.committed("jobs")).isEqualTo(accepted));
            }
        }
    }

    @Test
    void aTransactionalProcessorThatInitializesAgainWritesEachOutputOnce() throws Exception {
        east.admin.createTopic("pay-out", 1, 1, Map.of());
        mirror("pay", Map.of(), "pay.*");
        east.write("pay", 0, 3);
        Map<String, Object> reading = Map.of(
                "group.id",
                "pay",
                "enable.auto.commit",
                false,
                "auto.offset.reset",
                "earliest",
                "isolation.level",
                "read_committed");
        try (var input = DataClients.consumer(east.cluster.kafkaBootstrap(), "pay", reading);
                var output = DataClients.consumer(
                        east.cluster.kafkaBootstrap(), "pay-out", Map.of("isolation.level", "read_committed"));
                var before = DataClients.producer(east.cluster.kafkaBootstrap(), Map.of("transactional.id", "payer"));
                var after = DataClients.producer(west.cluster.kafkaBootstrap(), Map.of("transactional.id", "payer"))) {
            TopicPartition partition = new TopicPartition("pay", 0);
            before.initTransactions();
            process(input, before, 3);
            assertThat(DataClients.values(output, 3)).isEqualTo(values(0, 3));

            west.switchOver("pay");
            west.write("pay", 3, 5);
            assertThatThrownBy(() -> process(input, before, 2)).isInstanceOf(KafkaException.class);
            after.initTransactions();
            input.seek(partition, input.committed(input.assignment()).get(partition));
            process(input, after, 2);

            assertThat(DataClients.values(output, 2)).isEqualTo(values(3, 5));
            assertThat(west.committed("pay")).isEqualTo(5);
        }
    }

    private static void process(
            KafkaConsumer<String, String> input, KafkaProducer<String, String> producer, int count) {
        List<String> values = DataClients.values(input, count);
        producer.beginTransaction();
        values.forEach(value -> {
            var unused = producer.send(new ProducerRecord<>("pay-out", value));
        });
        TopicPartition partition = new TopicPartition("pay", 0);
        producer.sendOffsetsToTransaction(
                Map.of(partition, new OffsetAndMetadata(input.position(partition))), input.groupMetadata());
        producer.commitTransaction();
    }

    private static void mirror(String name, Map<String, String> configs, String topics) {
        east.admin.createTopic(name, 1, 1, configs);
        west.admin
                .mirrors()
                .create(MirrorSpec.newBuilder()
                        .setName(name)
                        .setSource(east.cluster.bootstrapServers())
                        .addTopics(topics)
                        .setSyncIntervalMs(200)
                        .setRedirectClients(true)
                        .build());
    }

    private static void failBack(String link, boolean incremental) {
        eventually(() -> west.admin
                .mirrors()
                .submit(SwitchMirrorRequest.newBuilder()
                        .setName(link)
                        .setKind(MirrorSwitch.MIRROR_SWITCH_FAILBACK)
                        .setOptions(MirrorSwitchOptions.newBuilder().setIncremental(incremental))
                        .setExecute(true)
                        .build()));
        west.admin.mirrors().awaitSwitch(link, MirrorSwitch.MIRROR_SWITCH_FAILBACK, Duration.ofMinutes(2));
    }

    private static List<String> values(int from, int to) {
        return IntStream.range(from, to).mapToObj(number -> "v" + number).toList();
    }

    private static void eventually(ThrowingRunnable assertions) {
        Polling.await()
                .pollInterval(POLL)
                .ignoreExceptionsInstanceOf(RuntimeException.class)
                .untilAsserted(assertions);
    }
}
