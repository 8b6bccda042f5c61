// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_OUT_OF_ORDER_SEQUENCE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.engine.runtime.ProducerFold;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordHeader;
import io.tidemark.v1.Acks;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.ProduceServiceGrpc;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which writes count as duplicates, on real log files. Broker 1 leads, and broker 2 takes over. */
class IdempotentWritesTest {
    private static final String TOPIC = "accounts";

    private final LocalBrokers brokers = new LocalBrokers(30_000);
    private ClusterClient client = new ClusterClient(Map.of());
    private Path directory = Path.of("");
    private int leader = 1;

    @BeforeEach
    void startCluster(@TempDir Path temporary) throws Exception {
        directory = temporary;
        brokers.useDirectory(directory);
        start(1);
        start(2);
        brokers.awaitReady();
        client = brokers.client();
        brokers.quorum()
                .decide(new ClusterCommand.CreateTopic(
                        TOPIC,
                        new UUID(1, 1),
                        1,
                        2,
                        new TreeMap<>(Map.of("min.insync.replicas", "1", "retention.ms", "-1")),
                        List.of(List.of(1, 2))));
        awaitLeader();
    }

    @AfterEach
    void stopCluster() throws Exception {
        client.close();
        brokers.stop();
        assertThat(brokers.faults()).isEmpty();
    }

    @Test
    void aRestartedSequenceIsRefusedInsideAndBelowTheWindow() throws Exception {
        for (int sequence = 0; sequence < 8; sequence++) {
            write(sequence, "k=old");
        }
        failOver();

        for (int sequence = 0; sequence < 8; sequence++) {
            ProduceResponse answer = write(sequence, "k=new");
            assertThat(answer.getError()).isEqualTo(ERROR_CODE_OUT_OF_ORDER_SEQUENCE);
            assertThat(answer.getAppended()).isFalse();
        }
        assertDuplicateAt(7, write(7, "k=old"));
        assertThat(client.replica(leader, TOPIC).getLogEndOffset()).isEqualTo(8);
    }

    /** KafkaJS and sarama encode a retry again, with the current time. */
    @Test
    void aRetryMayHaveOtherTimestampsAndAnotherCodec() {
        send(batch(0, Compression.NONE, 1_000, "a=1", "b=2"));
        set("message.timestamp.type", "LogAppendTime");

        assertDuplicateAt(0, send(batch(0, Compression.GZIP, 7_000, "a=1", "b=2")));
        assertThat(send(batch(0, Compression.GZIP, 1_000, "a=1", "c=2")).getError())
                .isEqualTo(ERROR_CODE_OUT_OF_ORDER_SEQUENCE);
    }

    @Test
    void aRetryGetsTheLogAppendTimeOfTheOriginal() {
        set("message.timestamp.type", "LogAppendTime");
        long appendedMs = send(batch(0, Compression.NONE, 1_000, "a=1")).getLogAppendTimeMs();

        assertThat(send(batch(0, Compression.NONE, 1_000, "a=1")).getLogAppendTimeMs())
                .isEqualTo(appendedMs)
                .isPositive();
    }

    /** sarama runs its interceptors again for a retry, and they append their headers again. */
    @Test
    void aRetryMayAppendHeadersButNotChangeThem() {
        send(batchWithHeaders("id-1", "trace-1"));

        assertDuplicateAt(0, send(batchWithHeaders("id-1", "trace-1", "trace-2")));
        for (ByteString other : List.of(batchWithHeaders("id-2", "trace-1"), batchWithHeaders("id-1"))) {
            assertThat(send(other).getError()).isEqualTo(ERROR_CODE_OUT_OF_ORDER_SEQUENCE);
        }
    }

    @Test
    void aRetryOfADeletedBatchIsADuplicate() {
        write(0, "a=1");
        client.deleteRecords(leader, TOPIC, 1);

        assertDuplicateAt(0, write(0, "a=1"));
    }

    @Test
    void aLeaderThatCopiedACompactedLogKnowsEveryBatchInFlight() throws Exception {
        kill(2);
        assertThat(write(0, "a=1", "b=1").getError()).isEqualTo(ERROR_CODE_UNSPECIFIED);
        for (int sequence = 2; sequence < 6; sequence++) {
            assertThat(write(sequence, "a=" + sequence).getBaseOffset()).isEqualTo(sequence);
        }
        set("cleanup.policy", "compact");
        set("segment.ms", "1");
        ClusterClient.await(
                "the leader has compacted", () -> client.values(1, TOPIC).equals(List.of("1", "5")));
        start(2);
        brokers.awaitReady();
        ClusterClient.await(
                "broker 2 is in sync", () -> client.partition(1, TOPIC).getIsrCount() == 2);
        failOver();

        assertDuplicateAt(0, write(0, "a=1", "b=1"));
        for (int sequence = 2; sequence < 6; sequence++) {
            assertDuplicateAt(sequence, write(sequence, "a=" + sequence));
        }
        assertThat(write(0, "a=1", "b=2").getError()).isEqualTo(ERROR_CODE_OUT_OF_ORDER_SEQUENCE);
    }

    private static void assertDuplicateAt(long offset, ProduceResponse answer) {
        assertThat(answer.getError()).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(answer.getDuplicate()).isTrue();
        assertThat(answer.getBaseOffset()).isEqualTo(offset);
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

    private void failOver() throws Exception {
        kill(1);
        leader = 2;
        awaitLeader();
    }

    private void awaitLeader() {
        ClusterClient.await(
                "the leader serves", () -> client.replica(leader, TOPIC).getLeads());
    }

    private void set(String key, String value) {
        assertThat(client.alterConfig(leader, TOPIC, key, value)).isEqualTo(ERROR_CODE_UNSPECIFIED);
    }

    private ProduceResponse write(int sequence, String... records) {
        return send(batch(sequence, Compression.NONE, 1_000, records));
    }

    private static ByteString batch(int sequence, Compression codec, long stepMs, String... records) {
        BatchBuilder batch = new BatchBuilder(codec);
        batch.producer(7, (short) 0, sequence);
        for (int i = 0; i < records.length; i++) {
            String[] parts = records[i].split("=", 2);
            batch.append(stepMs * (i + 1), parts[0].getBytes(UTF_8), parts[1].getBytes(UTF_8), List.of());
        }
        return ByteString.copyFrom(batch.build(0, 0));
    }

    private static ByteString batchWithHeaders(String... values) {
        List<RecordHeader> headers = Stream.of(values)
                .map(value -> new RecordHeader("h", value.getBytes(UTF_8)))
                .toList();
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        batch.producer(7, (short) 0, 0);
        batch.append(1_000, null, new byte[1], headers);
        batch.append(1_000, new byte[1], null, headers);
        return ByteString.copyFrom(batch.build(0, 0));
    }

    private ProduceResponse send(ByteString batch) {
        return ProduceServiceGrpc.newBlockingStub(client.channel(leader))
                .produce(ProduceRequest.newBuilder()
                        .setTopic(TOPIC)
                        .setAcks(Acks.ACKS_ALL)
                        .setBatch(batch)
                        .build());
    }
}
