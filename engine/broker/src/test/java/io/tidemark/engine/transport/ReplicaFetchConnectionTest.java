// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.replication.FetchReply;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.runtime.BrokerIdentity;
import io.tidemark.engine.runtime.ReplicaFetchSender;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ReplicaFetchResponse;
import java.util.ArrayList;
import java.util.List;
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
        connection.start(new CountingChannel());
        ReplicaFetchResponse.Builder response = ReplicaFetchResponse.newBuilder();
        response.addPartitionsBuilder()
                .setTopicId(WireIds.toWire(new UUID(1, 1)))
                .setBatches(ByteString.copyFrom(new byte[1_000]));

        for (int delivered = 0; delivered < Math.min(requested, 10); delivered++) {
            connection.onNext(response.build());
        }
        assertThat(unappended).hasSize(3);

        unappended.forEach(Runnable::run);
        assertThat(requested).isEqualTo(4);
        assertThat(pool.usedBytes()).isZero();
    }

    @Test
    void keepsItsBudgetUntilEveryPartitionHasConsumedItsBatches() {
        MemoryPool pool = new MemoryPool("test", 1 << 20, 2);
        ReplicaFetchConnection connection = new ReplicaFetchConnection(
                new BrokerIdentity(1),
                new ReplicaFetchClient.FetchSettings(100, 1_000, 10_000),
                new SlowShard(),
                pool,
                "leader");
        connection.start(new CountingChannel());
        ReplicaFetchResponse.Builder response = ReplicaFetchResponse.newBuilder();
        response.addPartitionsBuilder()
                .setTopicId(WireIds.toWire(new UUID(1, 1)))
                .setBatches(ByteString.copyFrom(new byte[30_000]));
        response.addPartitionsBuilder()
                .setTopicId(WireIds.toWire(new UUID(1, 2)))
                .setBatches(ByteString.copyFrom(new byte[70_000]));

        connection.onNext(response.build());

        assertThat(replies).map(reply -> reply.batches().remaining()).containsExactly(30_000, 70_000);
        unappended.get(0).run();
        assertThat(pool.usedBytes()).isGreaterThan(100_000);
        unappended.get(1).run();
        assertThat(pool.usedBytes()).isZero();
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
