// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.transfer.BatchReader;
import io.tidemark.client.transfer.ImportChunk;
import io.tidemark.client.transfer.RawBatches;
import io.tidemark.client.transfer.ReadLimits;
import io.tidemark.client.transfer.ReadPosition;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.client.transfer.ReadResult.Status;
import io.tidemark.client.transfer.TransferClient;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.CreateTopicInStateRequest;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.DeleteTopicRequest;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.Reassignment;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStateServiceGrpc;
import io.tidemark.v1.TopicStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("ci")
class ImportTest {
    private static final String OWNER = "restore:test";
    private static final long FAR = 5_000_000_000L;
    private static final ReadLimits LIMITS = new ReadLimits(50, 4 << 20, 1 << 20);

    private static EmbeddedCluster cluster;
    private static Admin admin;
    private static TransferClient client;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.of(3, Map.of("log.retention.check.interval.ms", "100"));
        admin = Admin.create(cluster.clientConfig());
        client = TransferClient.create(cluster.clientConfig());
    }

    @AfterAll
    static void stop() {
        client.close();
        admin.close();
        cluster.close();
        assertThat(cluster.faults()).isEmpty();
    }

    @Test
    void aRestoredTopicKeepsOffsetsAndArrivalTimesAndThenTakesWrites() {
        TransferPartition target = create("restored", Map.of("max.message.bytes", "2048"));
        RawBatches batches = batches(FAR, 30, 100_000, 7);
        assertThat(client.importChunk(target, new ImportChunk(0, batches, 0, FAR))
                        .join())
                .isEqualTo(FAR + 30);
        assertThat(client.importedEnd(target).join()).isEqualTo(FAR + 30);
        assertThatThrownBy(client.importChunk(target, new ImportChunk(0, batches(0, 1, 1, 7), 0, 0))::join)
                .hasMessageContaining("the log ends at offset " + (FAR + 30));
        assertThat(readUntil(target, 0, read -> read.status() == Status.OUT_OF_RANGE)
                        .logStartOffset())
                .isEqualTo(FAR);
        assertHolds(target, FAR, batches);
        ReadPosition stranger = new ReadPosition(new TransferPartition("restored", target.topicId(), 0), FAR);
        assertThat(client.fetch(List.of(stranger), LIMITS)
                        .get(0)
                        .results()
                        .join()
                        .get(0)
                        .response()
                        .getError())
                .isEqualTo(ErrorCode.ERROR_CODE_TOPIC_RESTORING);
        try (Producer producer = Producer.create(cluster.clientConfig())) {
            assertThatThrownBy(() -> write(producer, target))
                    .cause()
                    .isInstanceOfSatisfying(TidemarkException.class, refused -> {
                        assertThat(refused.code()).isEqualTo(ErrorCode.ERROR_CODE_TOPIC_NOT_WRITABLE);
                        assertThat(refused.outcome()).isEqualTo(Outcome.NOT_WRITTEN);
                    });
            setState(target, TopicState.TOPIC_STATE_READ_ONLY);
            assertThat(readUntil(target, FAR + 30, read -> read.sealedEndOffset()
                                    .isPresent())
                            .sealedEndOffset())
                    .hasValue(FAR + 30);
            setState(target, TopicState.TOPIC_STATE_WRITABLE);
            long nowMs = System.currentTimeMillis();
            long completeMs = readUntil(
                            target,
                            FAR + 30,
                            read -> read.completeUntilMs() >= nowMs
                                    && read.sealedEndOffset().isEmpty())
                    .completeUntilMs();
            assertThat(write(producer, target)).isEqualTo(FAR + 30);
            assertThat(readUntil(target, FAR + 30, read -> !read.batches().isEmpty())
                            .batches()
                            .arrivalTimesMs()
                            .get(0))
                    .isGreaterThan(completeMs);
        }
    }

    @Test
    void retentionSparesAHeldTopicUntilItIsReleased() {
        Map<String, String> configs = Map.of("retention.ms", "1000", "segment.bytes", "1048576");
        TransferPartition held = create("held", configs);
        TransferPartition released = create("released", configs);
        for (TransferPartition target : List.of(held, released)) {
            client.importChunk(target, new ImportChunk(0, batches(0, 3, 600_000, 7), 0, 0))
                    .join();
            setState(target, TopicState.TOPIC_STATE_WRITABLE);
        }
        admin.alterTopics(List.of(alter(released).setCleanupHeld(false).build()));
        readUntil(released, 3, read -> read.logStartOffset() > 0);
        assertHolds(held, 0, batches(0, 3, 600_000, 7));
    }

    @Test
    @Tag("full")
    void pipelinedImportsSurviveTheLeaderAndForeignProducerIdsDoNotCollide() {
        try (Producer producer = Producer.create(cluster.clientConfig())) {
            TransferPartition probe = new TransferPartition(
                    "probe", admin.createTopic("probe", 1, 3, Map.of()).getTopicId(), 0);
            write(producer, probe);
            long producerId = RecordBatch.producerId(
                    readUntil(probe, 0, read -> !read.batches().isEmpty())
                            .batches()
                            .split()
                            .get(0));
            TransferPartition target = create("failover", Map.of());
            int leader = leaderOf(target);
            List<CompletableFuture<Long>> ends = IntStream.range(0, 500)
                    .mapToObj(i -> client.importChunk(
                            target, new ImportChunk(i * 4L, batches(i * 4L, 4, 1_000, producerId), 0, 0)))
                    .toList();
            ends.get(20).join();
            cluster.kill(leader);
            assertThat(ends.get(499).join()).isEqualTo(2_000);
            cluster.start(leader);
            cluster.awaitReady();
            admin.alterTopics(List.of(alter(target)
                    .setState(TopicState.TOPIC_STATE_WRITABLE)
                    .setNewName("renamed")
                    .build()));
            cluster.nodeIds().forEach(cluster::kill);
            cluster.nodeIds().forEach(cluster::start);
            cluster.awaitReady();
            TransferPartition renamed = new TransferPartition("renamed", target.topicId(), 0);
            assertHolds(renamed, 0, batches(0, 2_000, 1_000, producerId));
            assertThat(write(producer, renamed)).isEqualTo(2_000);
            readUntil(target, 0, read -> read.status() == Status.TOPIC_GONE);
            assertThatThrownBy(client.importedEnd(renamed)::join).hasMessageContaining("IMPORT_FENCED");
        }
    }

    @Test
    @Tag("full")
    void aReplicaBuiltLaterHasTheSameArrivalTimes() {
        TransferPartition target = create("moved", 1, Map.of());
        RawBatches batches = batches(FAR, 20_000, 1, 7);
        client.importChunk(target, new ImportChunk(0, batches, 0, FAR - 5)).join();
        int other = leaderOf(target) % 3 + 1;
        admin.reassign(List.of(
                Reassignment.newBuilder().setTopic("moved").addReplicas(other).build()));
        readUntil(target, FAR, read -> leaderOf(target) == other);
        assertHolds(target, FAR, batches);
    }

    private static int leaderOf(TransferPartition target) {
        return admin.describeTopics(List.of(target.topic()))
                .get(0)
                .getPartitions(0)
                .getLeader();
    }

    private static long write(Producer producer, TransferPartition target) {
        return producer.send(ProducerRecord.of(target.topic(), null, new byte[1]))
                .join()
                .offset();
    }

    private static TransferPartition create(String name, Map<String, String> configs) {
        return create(name, 3, configs);
    }

    private static TransferPartition create(String name, int replicas, Map<String, String> configs) {
        TopicDescription topic = admin.createTopic(
                CreateTopicRequest.newBuilder()
                        .setName(name)
                        .setPartitionCount(1)
                        .setReplicationFactor(replicas)
                        .putAllConfigs(configs)
                        .build(),
                TopicStatus.newBuilder()
                        .setState(TopicState.TOPIC_STATE_RESTORING)
                        .setOwner(OWNER)
                        .setCleanupHeld(true)
                        .build());
        return new TransferPartition(name, topic.getTopicId(), 0, OWNER);
    }

    private static TopicAlteration.Builder alter(TransferPartition target) {
        return TopicAlteration.newBuilder().setTopicId(target.topicId());
    }

    private static void setState(TransferPartition target, TopicState state) {
        admin.alterTopics(List.of(alter(target).setState(state).build()));
    }

    /** Batches of one record each, whose timestamp and arrival time follow from the offset. */
    private static RawBatches batches(long from, int count, int valueBytes, long producerId) {
        List<ByteString> bytes = new ArrayList<>();
        List<Long> times = new ArrayList<>();
        for (long offset = from; offset < from + count; offset++) {
            BatchBuilder batch = new BatchBuilder(Compression.NONE);
            batch.producer(producerId, (short) 0, (int) (offset % FAR));
            batch.append(offset, null, new byte[valueBytes], List.of());
            bytes.add(ByteString.copyFrom(batch.build(offset, 99)));
            times.add(1_000 + offset);
        }
        return new RawBatches(ByteString.copyFrom(bytes), times, 0);
    }

    private static void assertHolds(TransferPartition target, long from, RawBatches expected) {
        List<Integer> checksums = new ArrayList<>();
        List<Long> times = new ArrayList<>();
        readUntil(target, from, read -> {
            read.batches().split().forEach(batch -> checksums.add(RecordBatch.crc(batch)));
            times.addAll(read.batches().arrivalTimesMs());
            assertThat(read.batches().approximateEndOffset()).isZero();
            return read.next().offset() >= from + expected.arrivalTimesMs().size();
        });
        assertThat(checksums)
                .isEqualTo(expected.split().stream().map(RecordBatch::crc).toList());
        assertThat(times).isEqualTo(expected.arrivalTimesMs());
    }

    private static ReadResult readUntil(TransferPartition target, long from, Predicate<ReadResult> done) {
        BatchReader reader = client.reader(LIMITS);
        reader.seek(new ReadPosition(target, from));
        while (true) {
            for (ReadResult read : reader.poll(Duration.ofSeconds(1))) {
                if (done.test(read)) {
                    return read;
                }
                assertThat(read.status()).as(read.message()).isEqualTo(Status.OK);
            }
        }
    }

    @Test
    void aRetriedCreationSucceedsButNeverRevivesTheIdOfAPurgedTopic() {
        ManagedChannel channel = ManagedChannelBuilder.forTarget(
                        cluster.bootstrapServers().split(",", -1)[0])
                .usePlaintext()
                .build();
        try {
            var topics = TopicStateServiceGrpc.newBlockingStub(channel);
            CreateTopicInStateRequest request = CreateTopicInStateRequest.newBuilder()
                    .setTopic(CreateTopicRequest.newBuilder()
                            .setName("again")
                            .setPartitionCount(1)
                            .putConfigs("delete.grace.ms", "0"))
                    .setRetryToken(ByteString.copyFromUtf8("0123456789abcdef"))
                    .build();
            ByteString first = topics.createTopicInState(request).getTopic().getTopicId();
            assertThat(topics.createTopicInState(request).getTopic().getTopicId())
                    .hasSize(16)
                    .isEqualTo(first);
            assertThat(topics.createTopicInState(
                                    request.toBuilder().clearRetryToken().build())
                            .getError())
                    .isEqualTo(ErrorCode.ERROR_CODE_TOPIC_ALREADY_EXISTS);

            AdminServiceGrpc.newBlockingStub(channel)
                    .deleteTopic(
                            DeleteTopicRequest.newBuilder().setTopicId(first).build());
            assertThat(topics.createTopicInState(request).getTopic().getTopicId())
                    .hasSize(16)
                    .isNotEqualTo(first);
        } finally {
            channel.shutdownNow();
        }
    }
}
