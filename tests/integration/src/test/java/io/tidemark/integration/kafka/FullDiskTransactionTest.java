// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static io.tidemark.integration.kafka.DataClients.consumer;
import static io.tidemark.integration.kafka.DataClients.producer;
import static io.tidemark.integration.kafka.FullVolumeTest.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.TransactionState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An open transaction holds back retention until volumes of 64 MiB are full. Skipped where the process may not mount them. */
@Timeout(180)
@Tag("ci")
@Tag("root")
class FullDiskTransactionTest {
    private static final String TOPIC = "t";
    private static final String ID = "stuck";
    private static final String LARGE = "x".repeat(500_000);

    private final List<Path> volumes = new ArrayList<>();
    private final List<KafkaProducer<String, String>> producers = new ArrayList<>();
    private final Path directory;
    private EmbeddedCluster cluster;
    private Admin admin;

    FullDiskTransactionTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private void start(int nodes) throws Exception {
        var builder = EmbeddedCluster.builder()
                .nodes(nodes)
                .set("broker.stall.timeout.ms", "0")
                .set("offsets.topic.num.partitions", "1")
                .set("transaction.state.log.num.partitions", "1");
        for (int id = 1; id <= nodes; id++) {
            Path volume = Files.createDirectory(directory.resolve("" + id));
            assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", volume.toString()));
            volumes.add(volume);
            builder.set(id, "log.dirs", volume.resolve("data").toString());
        }
        cluster = builder.start();
        admin = Admin.create(cluster.clientConfig());
        admin.createTopic(TOPIC, 1, nodes, Map.of("retention.bytes", "4000000"));
    }

    @AfterEach
    void stopAndUnmount() throws Exception {
        producers.forEach(producer -> producer.close(Duration.ZERO));
        if (cluster != null) {
            admin.close();
            cluster.close();
        }
        for (Path volume : volumes) {
            assertThat(run("umount", "-l", volume.toString())).isTrue();
        }
        assertThat(cluster == null ? List.of() : cluster.faults()).isEmpty();
    }

    private KafkaProducer<String, String> transactional(String id, Map<String, Object> more) {
        Map<String, Object> config = new HashMap<>(Map.of("transactional.id", id));
        config.put("transaction.timeout.ms", 900_000);
        config.putAll(more);
        producers.add(producer(cluster.kafkaBootstrap(), config));
        return producers.get(producers.size() - 1);
    }

    private KafkaProducer<String, String> open(Map<String, Object> more) throws Exception {
        var producer = transactional(ID, more);
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(TOPIC, "open")).get();
        return producer;
    }

    /** Ever smaller batches, so that not even a marker fits in the blocks that the log has. */
    private void fill() throws Exception {
        var config = Map.<String, Object>of("retries", 0, "enable.idempotence", false, "linger.ms", 0);
        try (var producer = producer(cluster.kafkaBootstrap(), config)) {
            for (int bytes : List.of(500_000, 10_000, 500, 1)) {
                boolean isFull = false;
                while (!isFull) {
                    try {
                        producer.send(new ProducerRecord<>(TOPIC, "x".repeat(bytes)))
                                .get();
                    } catch (ExecutionException failed) {
                        isFull = failed.getCause() instanceof KafkaStorageException;
                    }
                }
            }
        }
    }

    /** Leaves less than half of the headroom, until the voter releases its reserve. */
    private void fillByAnotherProgram() throws IOException {
        Path volume = volumes.get(0);
        while (volume.toFile().getUsableSpace() > 6 << 20) {
            Files.write(Files.createTempFile(volume, "other", ""), new byte[1 << 20]);
        }
    }

    private void awaitState(TransactionState state) throws Exception {
        await(() -> admin.transactions().describe(ID).getState() == state);
    }

    private void assertRetentionFreesSpace() throws Exception {
        try (var producer = producer(cluster.kafkaBootstrap(), Map.of())) {
            producer.send(new ProducerRecord<>(TOPIC, LARGE)).get();
        }
    }

    @Test
    void anOperatorsAbortEndsItAndRetentionFreesTheSpace() throws Exception {
        start(1);
        open(Map.of());
        fill();

        admin.transactions().abort(admin.transactions().describe(ID));

        awaitState(TransactionState.TRANSACTION_STATE_COMPLETE_ABORT);
        assertRetentionFreesSpace();
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aNewProducerEndsItAfterACrash(int nodes) throws Exception {
        start(nodes);
        open(Map.of());
        fill();
        cluster.nodeIds().forEach(cluster::kill);
        cluster.nodeIds().forEach(cluster::start);
        cluster.awaitReady();

        transactional(ID, Map.of()).initTransactions();

        assertRetentionFreesSpace();
    }

    @Test
    @Tag("full")
    void itsTimeoutEndsItOnAVolumeThatAnotherProgramFilled() throws Exception {
        start(1);
        open(Map.of("transaction.timeout.ms", 20_000));
        fill();
        cluster.kill(1);
        fillByAnotherProgram();
        cluster.start(1);
        cluster.awaitReady();

        awaitState(TransactionState.TRANSACTION_STATE_COMPLETE_ABORT);
        admin.deleteRecords(Map.of(new TopicPartition(TOPIC, 0), -1L));
        assertRetentionFreesSpace();
    }

    @Test
    @Tag("full")
    @SuppressWarnings("removal")
    void itCommitsWithItsOffsetsWhileNoOtherCanBegin() throws Exception {
        start(1);
        admin.alterConfigs(TOPIC, Map.of("retention.bytes", "-1"), List.of());
        var input = new org.apache.kafka.common.TopicPartition(TOPIC, 0);
        var producer = open(Map.of());
        producer.sendOffsetsToTransaction(Map.of(input, new OffsetAndMetadata(7)), new ConsumerGroupMetadata("g"));
        fill();
        cluster.kill(1);
        fillByAnotherProgram();
        cluster.start(1);
        cluster.awaitReady();

        // The voter's reserve keeps half of this headroom free until it is used up.
        await(() -> {
            boolean isUsedUp = Files.size(volumes.get(0).resolve("data/quorum-reserve")) <= 4 << 20;
            fillByAnotherProgram();
            return isUsedUp;
        });

        assertThatThrownBy(transactional("other", Map.of("max.block.ms", 2_000))::initTransactions)
                .isInstanceOf(TimeoutException.class);
        producer.commitTransaction();

        awaitState(TransactionState.TRANSACTION_STATE_COMPLETE_COMMIT);
        try (var consumer =
                consumer(cluster.kafkaBootstrap(), TOPIC, Map.of("group.id", "g", "enable.auto.commit", false))) {
            assertThat(consumer.committed(consumer.assignment())).containsEntry(input, new OffsetAndMetadata(7));
        }
    }

    @Test
    @Tag("full")
    void aTransactionWhoseRecordsWereRefusedEndsWithoutAMarker() throws Exception {
        start(1);
        admin.alterConfigs(TOPIC, Map.of("retention.bytes", "-1"), List.of());
        var producer = transactional(ID, Map.of());
        producer.initTransactions();
        fill();
        producer.beginTransaction();
        var unused = producer.send(new ProducerRecord<>(TOPIC, "refused"));
        awaitState(TransactionState.TRANSACTION_STATE_ONGOING);
        fillByAnotherProgram();

        admin.transactions().abort(admin.transactions().describe(ID));

        awaitState(TransactionState.TRANSACTION_STATE_COMPLETE_ABORT);
    }
}
