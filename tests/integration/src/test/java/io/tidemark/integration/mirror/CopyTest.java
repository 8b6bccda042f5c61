// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.Lane;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.Acks;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.MirrorGap;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceServiceGrpc;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
@Tag("ci")
class CopyTest {
    private static final long PRODUCER_ID = 7;
    private static EmbeddedCluster source;
    private static EmbeddedCluster target;
    private static Admin admin;

    @BeforeAll
    static void start() {
        source = EmbeddedCluster.of(1);
        target = EmbeddedCluster.of(1);
        admin = Admin.create(source.clientConfig());
    }

    @AfterAll
    static void stop() {
        admin.close();
        target.close();
        source.close();
        assertThat(target.faults()).isEmpty();
    }

    @Test
    void aMirrorFollowsTrimsAndGapsAndStopsAtARecreatedSource() {
        admin.createTopic("trimmed", 1, 1, Map.of());
        write(source, "trimmed", 0, 1, "a", "b", "c");
        trim("trimmed", 1);
        try (CopiedTopic mirror = CopiedTopic.link(target, source.bootstrapServers(), "trimmed")) {
            assertThat(mirror.awaitEnd(3).getGapsList()).isEmpty();
            assertThat(mirror.records()).containsExactly("1=b", "2=c");
            trim("trimmed", 2);
            mirror.awaitStart(2);

            mirror.pause();
            write(source, "trimmed", 3, 1, "d", "e", "f");
            trim("trimmed", 5);
            mirror.resume();
            assertThat(mirror.awaitEnd(6).getGapsList())
                    .containsExactly(MirrorGap.newBuilder()
                            .setStartOffset(3)
                            .setEndOffset(5)
                            .build());

            admin.deleteTopic("trimmed");
            admin.createTopic("trimmed", 1, 1, Map.of());
            write(source, "trimmed", 0, 1, "t", "u", "v", "w", "x", "y", "z");
            mirror.await(status -> status.getMessage().contains("recreated"));
            assertThat(mirror.records()).containsExactly("5=f");
        }
    }

    @Test
    void aBatchAboveTheTopicsLimitIsCopiedAndNoOtherBatchPassesForItsRetryAfterAFailover() {
        admin.createTopic("large", 1, 1, Map.of("max.message.bytes", "4000000"));
        write(source, "large", 0, 3_000_000, "large");
        admin.alterConfigs("large", Map.of("max.message.bytes", "1024"), List.of());
        try (CopiedTopic mirror = CopiedTopic.link(target, source.bootstrapServers(), "large")) {
            mirror.awaitEnd(1);
            mirror.admin().mirrors().failover("large");

            expect(ErrorCode.ERROR_CODE_OUT_OF_ORDER_SEQUENCE, target, "large", batch(0, 0, 1, "local"));
            expect(ErrorCode.ERROR_CODE_UNSPECIFIED, target, "large", batch(1, 0, 1, "local"));

            assertThat(mirror.records()).containsExactly("0=large", "1=local");
        }
    }

    @Test
    @Tag("full")
    void anUncleanElectionStopsTheMirrorAlthoughTheSourceHasRegrown() {
        try (EmbeddedCluster three = EmbeddedCluster.of(3);
                Admin owner = Admin.create(three.clientConfig());
                Producer producer = Producer.create(three.clientConfig().with("enable.idempotence", "false"))) {
            List<Integer> replicas = owner.createTopic(
                            "unclean",
                            1,
                            2,
                            Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true"))
                    .getPartitions(0)
                    .getReplicasList();
            Consumer<String> write = key -> producer.send(
                            ProducerRecord.of("unclean", key.getBytes(StandardCharsets.UTF_8), new byte[1]))
                    .join();
            try (CopiedTopic mirror = CopiedTopic.link(target, three.bootstrapServers(), "unclean")) {
                write.accept("kept");
                three.stop(replicas.get(1));
                write.accept("lost");
                long end = mirror.await(status -> status.getEndOffset() >= 2
                                && mirror.records().toString().contains("lost"))
                        .getEndOffset();
                mirror.pause();
                three.kill(replicas.get(0));
                three.start(replicas.get(1));
                IntStream.rangeClosed(0, (int) end).forEach(i -> write.accept("new"));
                target.kill(1);
                target.start(1);
                target.awaitReady();
                mirror.resume();

                mirror.await(status -> status.getMessage().contains("truncated"));
                assertThat(mirror.records().toString()).contains("kept", "lost").doesNotContain("new");
            }
        }
    }

    private static void trim(String topic, long offset) {
        admin.deleteRecords(Map.of(new TopicPartition(topic, 0), offset));
    }

    /** Writes one batch, always under the same producer id. */
    private static void write(EmbeddedCluster cluster, String topic, int sequence, int valueBytes, String... keys) {
        expect(ErrorCode.ERROR_CODE_UNSPECIFIED, cluster, topic, batch(0, sequence, valueBytes, keys));
    }

    private static ByteString batch(int epoch, int sequence, int valueBytes, String... keys) {
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        batch.producer(PRODUCER_ID, (short) epoch, sequence);
        Stream.of(keys)
                .forEach(key -> batch.append(
                        System.currentTimeMillis(),
                        key.getBytes(StandardCharsets.UTF_8),
                        new byte[valueBytes],
                        List.of()));
        return ByteString.copyFrom(batch.build(0, -1));
    }

    private static void expect(ErrorCode outcome, EmbeddedCluster cluster, String topic, ByteString batch) {
        ProduceRequest request = ProduceRequest.newBuilder()
                .setTopic(topic)
                .setAcks(Acks.ACKS_ALL)
                .setBatch(batch)
                .build();
        try (Connections connections = new Connections("test")) {
            var stub = ProduceServiceGrpc.newBlockingStub(
                    connections.channel(NodeAddress.parse(cluster.bootstrapServers()), Lane.PRODUCE));
            CopiedTopic.await(() -> stub.produce(request), response -> response.getError() == outcome);
        }
    }
}
