// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_DUPLICATE_SEQUENCE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_OUT_OF_ORDER_SEQUENCE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.LiveFiles;
import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.engine.runtime.ProducerFold;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.v1.Acks;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.ProduceServiceGrpc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Other records under the sequences of a batch that is deleted or compacted, on real log files. Broker 1 leads first. */
class ReusedSequencesTest {
    private static final String TOPIC = "accounts";

    private final Path directory;
    private LocalBrokers brokers = new LocalBrokers(30_000);
    private ClusterClient client = new ClusterClient(Map.of());
    private int leader = 1;

    ReusedSequencesTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void stopCluster() throws Exception {
        client.close();
        brokers.stop();
        assertThat(brokers.faults()).isEmpty();
    }

    @Test
    void aReplicaThatJoinedAfterTheDeletionRefusesThem() throws Exception {
        startCluster();
        kill(2);
        writeOriginals();
        client.deleteRecords(leader, TOPIC, 3);
        assertOnlyRetriesAreAcknowledged();

        rejoinAndTakeOver();
        assertOnlyRetriesAreAcknowledged();
    }

    @Test
    @Tag("full")
    void aReplicaThatCopiedTheCompactedLogRefusesThemAlsoAfterACrash() throws Exception {
        startCluster();
        kill(2);
        writeOriginals();
        compact();
        assertOnlyRetriesAreAcknowledged();

        rejoinAndTakeOver();
        assertOnlyRetriesAreAcknowledged();
        restartLeader();
        assertOnlyRetriesAreAcknowledged();
    }

    @Test
    @Tag("full")
    void aFollowerRefusesThemAfterRetentionAFailoverAndACrash() throws Exception {
        startCluster();
        set("message.timestamp.type", "LogAppendTime");
        writeOriginals();
        set("segment.ms", "1");
        set("retention.ms", "1");
        ClusterClient.await("both replicas have deleted the segment", () -> count(".base") == 2);

        failOver();
        assertOnlyRetriesAreAcknowledged();
        restartLeader();
        assertOnlyRetriesAreAcknowledged();
    }

    /** A stored log need not have a file of digests. */
    @Test
    @Tag("full")
    void stateWithoutDigestsAcknowledgesNothingThatItCannotCompare() throws Exception {
        startCluster();
        kill(2);
        writeOriginals();
        compact();
        assertOnlyRetriesAreAcknowledged();
        ClusterClient.await("the digests are saved", () -> count("digests") > 0);

        kill(leader);
        for (Path digests : LiveFiles.endingWith(directory, "digests")) {
            Files.delete(digests);
        }
        startLeader();
        for (ProduceResponse answer : List.of(write(0, "a=1", "b=1"), write(0, "a=9", "b=1"), write(2, "a=2"))) {
            assertThat(answer.getError()).isEqualTo(ERROR_CODE_DUPLICATE_SEQUENCE);
            assertThat(answer.getAppended()).isTrue();
        }
        assertThat(write(0, "a=1", "b=9").getError()).isEqualTo(ERROR_CODE_OUT_OF_ORDER_SEQUENCE);
        assertThat(write(3, "a=3").getBaseOffset()).isEqualTo(3);
        assertThat(write(4, "a=4").getBaseOffset()).isEqualTo(4);
    }

    private void writeOriginals() {
        assertThat(send(Compression.NONE, 1_000, 0, "a=1", "b=1").getBaseOffset())
                .isZero();
        assertThat(send(Compression.NONE, 1_000, 2, "a=2").getBaseOffset()).isEqualTo(2);
        assertThat(send(Compression.NONE, 1_000, 3, "a=3").getBaseOffset()).isEqualTo(3);
    }

    private void assertOnlyRetriesAreAcknowledged() {
        for (ProduceResponse other : List.of(write(0, "a=9", "b=1"), write(2, "a=9"))) {
            assertThat(other.getError()).isEqualTo(ERROR_CODE_OUT_OF_ORDER_SEQUENCE);
            assertThat(other.getAppended()).isFalse();
        }
        assertThat(List.of(write(0, "a=1", "b=1"), write(2, "a=2")))
                .allMatch(ProduceResponse::getDuplicate)
                .map(ProduceResponse::getBaseOffset)
                .containsExactly(0L, 2L);
        assertThat(client.replica(leader, TOPIC).getLogEndOffset()).isEqualTo(4);
    }

    private void compact() {
        set("cleanup.policy", "compact");
        set("segment.ms", "1");
        ClusterClient.await(
                "the leader has compacted", () -> client.values(1, TOPIC).equals(List.of("1", "3")));
    }

    private void startCluster() throws Exception {
        brokers.useDirectory(directory);
        start(1);
        start(2);
        brokers.awaitReady();
        client = brokers.client();
        Map<String, String> configs = Map.of("min.insync.replicas", "1", "retention.ms", "-1");
        brokers.quorum()
                .decide(new ClusterCommand.CreateTopic(
                        TOPIC, new UUID(1, 1), 1, 2, new TreeMap<>(configs), List.of(List.of(1, 2))));
        awaitLeader();
    }

    private void start(int id) throws Exception {
        brokers.start(
                id,
                ChronicleLogStore.open(directory.resolve("topics-" + id), ProducerFold::new),
                Map.of("TIDEMARK_LOG_RETENTION_CHECK_INTERVAL_MS", "100"));
    }

    private void kill(int id) throws Exception {
        brokers.kill(id);
        brokers.quorum().fence(id);
    }

    private void rejoinAndTakeOver() throws Exception {
        start(2);
        brokers.awaitReady();
        ClusterClient.await(
                "broker 2 is in sync", () -> client.partition(1, TOPIC).getIsrCount() == 2);
        failOver();
    }

    private void failOver() throws Exception {
        kill(1);
        leader = 2;
        awaitLeader();
    }

    private void restartLeader() throws Exception {
        kill(leader);
        startLeader();
    }

    private void startLeader() throws Exception {
        start(leader);
        brokers.awaitReady();
        client.close();
        client = brokers.client();
        awaitLeader();
    }

    private void awaitLeader() {
        ClusterClient.await(
                "the leader serves", () -> client.replica(leader, TOPIC).getLeads());
    }

    private void set(String key, String value) {
        assertThat(client.alterConfig(leader, TOPIC, key, value)).isEqualTo(ERROR_CODE_UNSPECIFIED);
    }

    private long count(String suffix) {
        return LiveFiles.endingWith(directory, suffix).size();
    }

    /** With another codec and other timestamps than the originals. */
    private ProduceResponse write(int sequence, String... records) {
        return send(Compression.GZIP, 7_000, sequence, records);
    }

    private ProduceResponse send(Compression codec, long stepMs, int sequence, String... records) {
        BatchBuilder batch = new BatchBuilder(codec);
        batch.producer(7, (short) 0, sequence);
        for (int i = 0; i < records.length; i++) {
            String[] parts = records[i].split("=", 2);
            batch.append(stepMs * (i + 1), parts[0].getBytes(UTF_8), parts[1].getBytes(UTF_8), List.of());
        }
        return ProduceServiceGrpc.newBlockingStub(client.channel(leader))
                .produce(ProduceRequest.newBuilder()
                        .setTopic(TOPIC)
                        .setAcks(Acks.ACKS_ALL)
                        .setBatch(ByteString.copyFrom(batch.build(0, 0)))
                        .build());
    }
}
