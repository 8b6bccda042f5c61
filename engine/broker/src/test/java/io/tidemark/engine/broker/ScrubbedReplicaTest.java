// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.Polling;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.engine.runtime.ProducerFold;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.CorruptReplica;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.DescribeReplicasRequest;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchedPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disk of a replica changes what was whole: the corruption is found, and the other replicas repair it. */
class ScrubbedReplicaTest {
    private static final int LEASE_MS = 5_000;
    private static final int RECORDS = 12;
    private static final long SCRUB_BYTES_PER_SECOND = 64L << 20;
    private static final long SCRUB_REST_MS = 20;

    private final LocalBrokers brokers = new LocalBrokers(LEASE_MS);
    private final Map<Integer, ChronicleLogStore> stores = new TreeMap<>();
    private final List<String> damage = new CopyOnWriteArrayList<>();
    private Path directory = Path.of("");
    private ClusterClient client = new ClusterClient(Map.of());

    @BeforeEach
    void start(@TempDir Path dataDirectories) throws Exception {
        directory = dataDirectories;
        brokers.useDirectory(dataDirectories);
        for (int id = 1; id <= 3; id++) {
            stores.put(id, ChronicleLogStore.open(topics(id), ProducerFold::new));
            brokers.start(id, storeOf(id));
        }
        client = brokers.client();
        brokers.awaitReady();
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        stopBrokers();
        assertThat(brokers.faults()).isEmpty();
    }

    private void stopBrokers() throws Exception {
        brokers.stop();
        for (ChronicleLogStore store : stores.values()) {
            store.close();
        }
        stores.clear();
    }

    private ChronicleLogStore storeOf(int id) {
        return requireNonNull(stores.get(id));
    }

    private Path topics(int id) {
        return directory.resolve("topics-" + id);
    }

    /** Each record gets a segment of its own, since it comes a millisecond after the one before. */
    private void writeSegments() {
        CreateTopicRequest request = CreateTopicRequest.newBuilder()
                .setName("orders")
                .setPartitionCount(1)
                .setReplicationFactor(3)
                .putConfigs("segment.ms", "1")
                .build();
        assertThat(AdminServiceGrpc.newBlockingStub(client.channel(1))
                        .withWaitForReady()
                        .withDeadlineAfter(20, TimeUnit.SECONDS)
                        .createTopic(request)
                        .getErrorMessage())
                .isEmpty();
        for (int i = 0; i < RECORDS; i++) {
            client.produceSomewhere(List.of(1, 2, 3), "orders", value(i));
        }
    }

    private static String value(int i) {
        return "record-" + i + "-" + "x".repeat(500);
    }

    private PartitionImage partition() {
        return requireNonNull(brokers.quorum().image().topic("orders"))
                .partitions()
                .get(0);
    }

    private UUID topicId() {
        return requireNonNull(brokers.quorum().image().topic("orders")).topicId();
    }

    private List<Path> segments(int id) throws IOException {
        try (var files = Files.list(topics(id).resolve("orders-0." + topicId()))) {
            return files.filter(path -> path.toString().endsWith(".cq4"))
                    .sorted()
                    .toList();
        }
    }

    /** Changes one bit of the sealed segment in which a record lies. */
    private void damage(int id, String value) throws IOException {
        List<Path> segments = segments(id);
        for (Path segment : segments.subList(0, segments.size() - 1)) {
            int at = Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf(value);
            if (at >= 0) {
                int place = value.length() / 2;
                try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                    channel.write(ByteBuffer.wrap(new byte[] {(byte) (value.charAt(place) ^ 1)}), at + place);
                }
                return;
            }
        }
        throw new AssertionError("no sealed segment of " + id + " holds the record");
    }

    private boolean holds(int id, String value) throws IOException {
        for (Path segment : segments(id)) {
            if (Files.readString(segment, StandardCharsets.ISO_8859_1).contains(value)) {
                return true;
            }
        }
        return false;
    }

    private void restartInTurn() throws Exception {
        for (int id = 1; id <= 3; id++) {
            brokers.kill(id);
            brokers.quorum().fence(id);
            stores.put(id, ChronicleLogStore.open(topics(id), ProducerFold::new));
            brokers.start(id, storeOf(id));
            brokers.awaitReady();
            ClusterClient.await("all are in sync", () -> partition().isr().size() == 3);
        }
    }

    private FetchedPartition fetch(int offset) {
        return client.fetch(partition().leader(), "orders", offset, 0);
    }

    private void awaitRecord(int offset) {
        ClusterClient.await(
                "record " + offset + " is read",
                () -> fetch(offset).getRecords(0).getValue().toStringUtf8().equals(value(offset)));
    }

    private List<CorruptReplica> corruptOnLeader() {
        return AdminServiceGrpc.newBlockingStub(client.channel(partition().leader()))
                .withDeadlineAfter(5, TimeUnit.SECONDS)
                .describeReplicas(DescribeReplicasRequest.getDefaultInstance())
                .getCorruptReplicasList();
    }

    @Test
    @Tag("ci")
    void corruptionOnEveryReplicaLosesOnlyTheBatchThatIsIntactOnNone() throws Exception {
        writeSegments();
        ClusterClient.await("all are in sync", () -> partition().isr().size() == 3);
        int lost = 9;
        for (int id = 1; id <= 3; id++) {
            damage(id, value(2 * id));
            damage(id, value(lost));
        }
        // Otherwise the leader would serve the batches from memory.
        restartInTurn();

        for (int pass = 0; pass < 2; pass++) {
            IntStream.range(0, RECORDS).filter(offset -> offset != lost).forEach(this::awaitRecord);
            ClusterClient.await(
                    "the loss is final", () -> fetch(lost).getError() == ErrorCode.ERROR_CODE_CORRUPT_BATCH);
            assertThat(corruptOnLeader()).singleElement().asString().contains("[9, 10)");
            client.produceSomewhere(List.of(1, 2, 3), "orders", "after");
            if (pass == 0) {
                restartInTurn();
            }
        }

        client.deleteRecords(partition().leader(), "orders", lost + 1);
        ClusterClient.await("the report ends", () -> corruptOnLeader().isEmpty());
    }

    /** What the disk of a broker that has ended holds. */
    private List<ByteBuffer> batches(int id) throws IOException {
        List<ByteBuffer> batches = new ArrayList<>();
        try (ChronicleLogStore store = ChronicleLogStore.open(topics(id), ProducerFold::new);
                PartitionLog log =
                        store.open("orders", topicId(), 0, LogConfig.DEFAULT).log()) {
            log.scan(
                    0,
                    batch -> batches.add(ByteBuffer.allocate(batch.remaining())
                            .put(batch.duplicate())
                            .flip()));
        }
        return batches;
    }

    @Test
    void aFollowerWhoseDiskChangedASealedSegmentGetsTheLeadersBytes() throws Exception {
        writeSegments();
        ClusterClient.await("all are in sync", () -> partition().isr().size() == 3);
        int leader = partition().leader();
        int follower = leader == 1 ? 2 : 1;
        damage(follower, value(2));

        storeOf(follower).startScrubbing(SCRUB_BYTES_PER_SECOND, SCRUB_REST_MS, (log, detail) -> {
            damage.add(detail);
            brokers.role(follower).onDamage(log, detail);
        });
        Polling.await().until(() -> holds(follower, value(2)));
        assertThat(client.produceSomewhere(List.of(1, 2, 3), "orders", "after").getReplicaCount())
                .isEqualTo(3);

        assertThat(damage).isNotEmpty().allMatch(told -> told.contains("segment 2: bad record"));
        stopBrokers();
        assertThat(batches(follower)).hasSize(RECORDS + 1).isEqualTo(batches(leader));
    }

    @Test
    @Tag("ci")
    void aLeaderWhoseDirectoryHasVanishedCopiesTheLogAgain() throws Exception {
        writeSegments();
        ClusterClient.await("all are in sync", () -> partition().isr().size() == 3);
        int leader = partition().leader();
        int leaderEpoch = partition().leaderEpoch();
        Files.move(topics(leader).resolve("orders-0." + topicId()), directory.resolve("gone"));

        client.produceSomewhere(List.of(1, 2, 3), "orders", "after");

        ClusterClient.await(
                "it has left and is back",
                () -> partition().leaderEpoch() > leaderEpoch
                        && partition().isr().size() == 3);
        stopBrokers();
        assertThat(batches(leader)).hasSizeGreaterThan(RECORDS).isEqualTo(batches(leader == 1 ? 2 : 1));
    }
}
