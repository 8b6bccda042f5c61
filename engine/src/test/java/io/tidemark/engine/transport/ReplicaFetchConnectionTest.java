// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.tidemark.engine.memory.BatchBuffers;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.memory.PooledBytes;
import io.tidemark.engine.replication.FetchReply;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.runtime.BrokerIdentity;
import io.tidemark.engine.runtime.ReplicaFetchSender;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ReplicaFetchResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReplicaFetchConnectionTest {
    private final List<Runnable> unappended = new ArrayList<>();
    private final List<FetchReply> replies = new ArrayList<>();
    private int requested;

    @Test
    void readsNoFurtherMessageWhileTheShardsAreBehindByTheBudget() {
        MemoryPool pool = new MemoryPool("test", 5_000, 2);
        ReplicaFetchConnection connection = new ReplicaFetchConnection(
                new BrokerIdentity(1),
                new ReplicaFetchClient.FetchSettings(100, 1_000, 10_000),
                new SlowShard(),
                pool,
                "leader");
        connection.start(new CountingChannel(), new BatchBuffers(MemoryLimits.ofJvm()));
        ReplicaFetchResponse.Builder response = ReplicaFetchResponse.newBuilder();
        response.addPartitionsBuilder()
                .setTopicId(WireIds.toWire(new UUID(1, 1)))
                .setBatches(ByteString.copyFrom(new byte[1_000]));

        for (int delivered = 0; delivered < Math.min(requested, 10); delivered++) {
            connection.onNext(new Received<>(response.build()));
        }
        assertThat(unappended).hasSize(3);

        unappended.forEach(Runnable::run);
        assertThat(requested).isEqualTo(4);
        assertThat(pool.usedBytes()).isZero();
    }

    @Test
    void keepsPooledBatchesUntilEveryPartitionHasConsumedItsOwn() {
        BatchBuffers buffers = new BatchBuffers(new MemoryLimits(16 << 20, 16 << 20));
        MemoryPool pool = new MemoryPool("test", 1 << 20, 2);
        ReplicaFetchConnection connection = new ReplicaFetchConnection(
                new BrokerIdentity(1),
                new ReplicaFetchClient.FetchSettings(100, 1_000, 10_000),
                new SlowShard(),
                pool,
                "leader");
        connection.start(new CountingChannel(), buffers);
        PooledBytes pooled = Objects.requireNonNull(buffers.take(100_000));
        List<ByteBuffer> batches =
                List.of(pooled.bytes().slice(0, 30_000), pooled.bytes().slice(30_000, 70_000));
        ReplicaFetchResponse.Builder response = ReplicaFetchResponse.newBuilder();
        response.addPartitionsBuilder().setTopicId(WireIds.toWire(new UUID(1, 1)));
        response.addPartitionsBuilder().setTopicId(WireIds.toWire(new UUID(1, 2)));

        connection.onNext(new Received<>(response.build(), batches, pooled));

        assertThat(replies).map(FetchReply::batches).isEqualTo(batches);
        unappended.get(0).run();
        assertThat(pool.usedBytes()).isGreaterThan(100_000);
        assertThat(buffers.usedBytes()).isPositive();
        unappended.get(1).run();
        assertThat(pool.usedBytes()).isZero();
        assertThat(buffers.usedBytes()).isZero();
    }

    private final class SlowShard implements ReplicaFetchSender.Listener {
        @Override
        public void onReply(PartitionKey key, FetchReply reply) {
            replies.add(reply);
        }

        @Override
        public void afterReplies(PartitionKey key, Runnable task) {
            unappended.add(task);
        }

        @Override
        public void onBroken(String reason) {
            throw new AssertionError(reason);
        }
    }

    private final class CountingChannel extends Channel {
        @Override
        public String authority() {
            return "leader";
        }

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return new ClientCall<>() {
                @Override
                public void request(int messages) {
                    requested += messages;
                }

                @Override
                public void start(Listener<R> listener, Metadata headers) {}

                @Override
                public void cancel(@Nullable String message, @Nullable Throwable cause) {}

                @Override
                public void halfClose() {}

                @Override
                public void sendMessage(Q message) {}
            };
        }
    }
}
