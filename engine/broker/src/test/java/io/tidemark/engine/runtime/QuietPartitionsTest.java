// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.replication.FetchReply;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.ReplicaRequests;
import io.tidemark.engine.request.ReplicaSession;
import io.tidemark.engine.request.WireIds;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.v1.Acks;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ReplicaFetchRequest;
import io.tidemark.v1.ReplicaFetchResponse;
import io.tidemark.v1.ReplicaFetchedPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What still happens on time although a shard skips its quiet partitions. Every test starts just after a sweep. */
class QuietPartitionsTest {
    private static final PartitionKey KEY = new PartitionKey(SteppedBroker.TOPIC_ID, 0);
    private static final int LONG_WAIT_MS = 128_000;
    private static final long LAG_MAX_MS = 10_000;
    private static final long PRODUCER_EXPIRY_MS = 60_000;
    private static final long RECOUNT_MS = 1_250;

    private final SteppedBroker broker;
    private final PartitionShard shard;
    private final ReplicaSession follower;
    private final List<ReplicaFetchedPartition> responses = new ArrayList<>();

    QuietPartitionsTest(@TempDir Path directory) throws IOException {
        broker =
                new SteppedBroker(directory, new MemoryLimits(96 << 20, 64 << 20), (context, permission, name) -> true);
        shard = broker.path().directory().shardFor(KEY);
        follower = new ReplicaRequests(broker.path()).open(SteppedBroker.peer("broker2"), new Responses());
        pass(2_000);
    }

    @AfterEach
    void stop() throws IOException {
        follower.close();
        broker.close();
    }

    @Test
    void aWriteWakesAQuietLeaderWhichThenDropsAFollowerThatHasStopped() {
        leadWithAParkedFollower();
        pass(2 * LAG_MAX_MS);
        assertThat(shard.isTicking(shard.hosts().get(0))).isFalse();
        assertThat(responses).isEmpty();

        ProduceRequest write = SteppedBroker.write(0, Compression.NONE, 1, 1).toBuilder()
                .setAcks(Acks.ACKS_LEADER)
                .build();
        assertThat(broker.produce(write)).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        assertThat(responses).hasSize(1);

        pass(LAG_MAX_MS);
        assertThat(broker.metadata.commands).isEmpty();
        pass(PartitionShard.REST_MS);
        assertThat(broker.metadata.commands).hasSize(1);
    }

    @Test
    void aLeaderIsQuietWithoutAnAbsentReplicaAndAdmitsItWhenItFetches() {
        broker.apply(TestCluster.image(21, TestCluster.topic(TestCluster.partition(1, 1, 1, List.of(1)))));
        pass(2 * LAG_MAX_MS);
        assertThat(shard.isTicking(shard.hosts().get(0))).isFalse();
        assertThat(broker.metadata.commands).isEmpty();

        fetch();
        pass(PartitionShard.REST_MS);

        assertThat(broker.metadata.commands).hasSize(1);
    }

    @Test
    void aLeaderSoonEndsTheWaitOfAReplicaThatMayNotJoin() {
        broker.apply(TestCluster.imageWithFenced(
                21, List.of(2), TestCluster.topic(TestCluster.partition(1, 1, 1, List.of(1)))));
        fetch();

        pass(3_000 + 2 * PartitionShard.REST_MS);

        assertThat(responses).hasSize(1);
        assertThat(broker.metadata.commands).isEmpty();
    }

    @Test
    void aQuietLeaderEndsALongWait() {
        leadWithAParkedFollower();

        pass(LONG_WAIT_MS - PartitionShard.REST_MS);
        assertThat(responses).isEmpty();
        pass(5_000 + PartitionShard.REST_MS);
        assertThat(responses).hasSize(1);
    }

    /** A reader that asks for completeness has every idle follower fetch again up to ten times a second. */
    @Test
    void longWaitsThatEndEarlyLeaveFewTimersBehind() {
        leadWithAParkedFollower();

        for (int round = 0; round < 2_000; round++) {
            broker.advance(100);
            fetch();
        }

        assertThat(shard.askedTickTimes()).isLessThan(30);
    }

    @Test
    void aQuietFollowerRepeatsAFailedFetch() {
        follow();
        assertThat(shard.isTicking(shard.hosts().get(0))).isFalse();

        broker.sender.lastListener().onBroken("reset");
        broker.run();
        broker.advance(2 * PartitionShard.TICK_MS);

        assertThat(broker.sender.opened).containsExactly(2, 2);
    }

    @Test
    void aCopiedProducerIsCounted() {
        follow();

        long fetchId = broker.sender.lastFetch().fetch().fetchId();
        broker.sender
                .lastListener()
                .onReply(KEY, new FetchReply(fetchId, null, 1, 1, 0, 1, null, List.of(), batch(1), List.of(), 0));
        pass(RECOUNT_MS);

        assertThat(shard.producerQuota().counted()).isOne();
    }

    @Test
    void anExpiredProducerGivesBackItsRoom() {
        startProducer();

        pass(PRODUCER_EXPIRY_MS);

        assertThat(shard.producerQuota().counted()).isZero();
    }

    @Test
    void theProducersOfADeletedPartitionGiveBackTheirRoom() {
        startProducer();

        broker.whileOpening(0, () -> {});
        pass(RECOUNT_MS);

        assertThat(shard.producerQuota().counted()).isZero();
    }

    private void leadWithAParkedFollower() {
        broker.apply(TestCluster.image(21, TestCluster.topic(TestCluster.movedTo(1, 1, List.of(1, 2)))));
        fetch();
    }

    private void follow() {
        broker.apply(TestCluster.image(21, TestCluster.topic(TestCluster.partition(2, 1, 1, List.of(2, 1)))));
        pass(RECOUNT_MS);
    }

    private void fetch() {
        ReplicaFetchRequest.Builder request = ReplicaFetchRequest.newBuilder()
                .setReplicaId(2)
                .setBrokerEpoch(12)
                .setReplicaSecret(WireIds.toWire(new UUID(2, 3)))
                .setMaxWaitMs(LONG_WAIT_MS);
        request.addPartitionsBuilder()
                .setTopicId(WireIds.toWire(KEY.topicId()))
                .setCurrentLeaderEpoch(1)
                .setMaxBytes(1_000);
        follower.fetch(request.build());
        broker.run();
    }

    private void startProducer() {
        ProduceRequest write = SteppedBroker.write(0, Compression.NONE, 1, 1).toBuilder()
                .setBatch(ByteString.copyFrom(batch(-1)))
                .build();
        assertThat(broker.produce(write)).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        pass(2 * RECOUNT_MS);
        assertThat(shard.producerQuota().counted()).isOne();
    }

    private static ByteBuffer batch(int leaderEpoch) {
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        batch.producer(7, (short) 0, 0);
        batch.append(1_000, null, new byte[1], List.of());
        return batch.build(0, leaderEpoch);
    }

    private void pass(long elapsedMs) {
        for (long passedMs = 0; passedMs < elapsedMs; passedMs += PartitionShard.REST_MS) {
            broker.advance(PartitionShard.REST_MS);
        }
    }

    private final class Responses implements ReplicaRequests.Sink {
        @Override
        public void send(ReplicaFetchResponse response, Runnable sent) {
            responses.addAll(response.getPartitionsList());
            sent.run();
        }

        @Override
        public void denied(Refusal refusal) {
            throw new AssertionError(refusal);
        }

        @Override
        public void forged(String message) {
            throw new AssertionError(message);
        }
    }
}
