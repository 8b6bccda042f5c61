// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.engine.runtime.ProducerFold;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.Acks;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.DescribeClusterRequest;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceServiceGrpc;
import io.tidemark.v1.Record;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower copies whatever its leader stores, on real log files. Broker 1 leads and broker 3 leaves and returns. */
@Tag("ci")
class FollowerCatchUpTest {
    private static final String TOPIC = "accounts";
    private static final String TWO_MEGABYTES = "x".repeat(2_000_000);

    private final LocalBrokers brokers = new LocalBrokers(30_000);
    private ClusterClient client = new ClusterClient(Map.of());
    private Path directory = Path.of("");

    @BeforeEach
    void startCluster(@TempDir Path temporary) throws Exception {
        directory = temporary;
        brokers.useDirectory(directory);
        for (int id = 1; id <= 3; id++) {
            start(id);
        }
        brokers.awaitReady();
        client = brokers.client();
        brokers.quorum()
                .decide(new ClusterCommand.CreateTopic(
                        TOPIC, new UUID(1, 1), 1, 3, new TreeMap<>(), List.of(List.of(1, 2, 3))));
    }

    @AfterEach
    void stopCluster() throws Exception {
        client.close();
        brokers.stop();
        assertThat(brokers.faults()).isEmpty();
    }

    @Test
    void copiesBatchesThatWereAcceptedUnderAnotherSizeLimit() throws Exception {
        put("a", "1");
        set("max.message.bytes", "4000000");
        put("a", TWO_MEGABYTES);
        assertThat(client.partition(1, TOPIC).getIsrCount()).isEqualTo(3);

        kill(3);
        put("a", TWO_MEGABYTES);
        set("max.message.bytes", "1024");
        rejoin(3);

        assertThat(client.replica(3, TOPIC).getLogEndOffset()).isEqualTo(3);
    }

    @Test
    void announcesAClusterWideSizeLimitToClients() {
        client.alterConfig(1, "", "max.message.bytes", "4000000");

        assertThat(AdminServiceGrpc.newBlockingStub(client.channel(1))
                        .describeCluster(DescribeClusterRequest.getDefaultInstance())
                        .getMaxMessageBytes())
                .isEqualTo(4_000_000);
    }

    @Test
    void copiesBackAValueWhoseReplacementAnUncleanElectionLost() throws Exception {
        put("a", "1");
        put("b", "1");
        kill(3);
        put("a", "2");
        compactUntil(2, "b=1", "a=2");
        kill(2);
        kill(1);
        start(3);
        brokers.awaitReady();
        brokers.quorum()
                .decide(new ClusterCommand.ElectLeaders(
                        ClusterCommand.ElectionKind.UNCLEAN, List.of(new PartitionKey(new UUID(1, 1), 0))));

        rejoin(2);

        ClusterClient.await("broker 2 serves the last record", () -> records(2).contains("b=1"));
        assertThat(records(2)).containsExactly("a=1", "b=1");
    }

    @Test
    void catchesUpWhenItsLogEndsInsideACompactedRange() throws Exception {
        put("a", "1");
        kill(3);
        put("a", "2");
        put("a", "3");
        compactUntil(1, "a=3");

        rejoin(3);

        assertThat(client.replica(3, TOPIC).getLogEndOffset()).isEqualTo(3);
    }

    @Test
    void doesNotResurrectAKeyWhoseTombstoneExpiredWhileItWasAway() throws Exception {
        put("a", "1");
        put("b", "1");
        kill(3);
        put("a", null);
        put("c", "1");
        kill(1);
        rejoin(1);
        compactUntil(2, "b=1", "c=1");

        rejoin(3);

        ClusterClient.await("broker 3 serves the last record", () -> records(3).contains("c=1"));
        assertThat(records(3)).containsExactly("b=1", "c=1");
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

    private void rejoin(int id) throws Exception {
        start(id);
        brokers.awaitReady();
        ClusterClient.await(
                "broker " + id + " is in sync",
                () -> client.partition(id, TOPIC).getIsrList().contains(id));
    }

    private void set(String key, String value) {
        assertThat(client.alterConfig(2, TOPIC, key, value)).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
    }

    /** Nothing is written meanwhile: the last segment has to roll by age. */
    private void compactUntil(int leader, String... expected) {
        set("delete.retention.ms", "0");
        set("cleanup.policy", "compact");
        set("segment.ms", "1");
        ClusterClient.await("the leader has compacted", () -> records(leader).equals(List.of(expected)));
    }

    private void put(String key, @Nullable String value) {
        Record.Builder record = Record.newBuilder().setKey(ByteString.copyFromUtf8(key));
        if (value != null) {
            record.setValue(ByteString.copyFromUtf8(value));
        }
        ProduceRequest request = ProduceRequest.newBuilder()
                .setTopic(TOPIC)
                .setAcks(Acks.ACKS_ALL)
                .setTimeoutMs(30_000)
                .addRecords(record)
                .build();
        ClusterClient.await(
                "the write is acknowledged",
                () -> ProduceServiceGrpc.newBlockingStub(client.channel(1))
                                .produce(request)
                                .getError()
                        == ErrorCode.ERROR_CODE_UNSPECIFIED);
    }

    private List<String> records(int id) {
        return client.fetchFromRack(id, TOPIC, "rack-" + id).getRecordsList().stream()
                .map(record ->
                        record.getKey().toStringUtf8() + "=" + record.getValue().toStringUtf8())
                .toList();
    }
}
