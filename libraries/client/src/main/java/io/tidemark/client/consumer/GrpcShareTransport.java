// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.share.ShareTransport;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.Lane;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.ShareFetchResponse;
import io.tidemark.v1.ShareServiceGrpc;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Carries a share consumer's sessions over gRPC. */
record GrpcShareTransport(Connections connections, ClusterMetadata metadata, Runnable wake)
        implements ShareTransport<ConsumerRecord> {
    private static final class GrpcStream implements Stream {
        private final Connections connections;
        private final NodeAddress node;
        private @Nullable ManagedChannel channel;
        private @Nullable FetchStream<ShareFetchRequest, ShareFetchResponse> stream;

        GrpcStream(Connections connections, NodeAddress node) {
            this.connections = connections;
            this.node = node;
        }

        @Override
        public boolean send(ShareFetchRequest request, CompletableFuture<ShareFetchResponse> answer) {
            if (stream != null) {
                return stream.send(request, answer);
            }
            channel = connections.channel(node, Lane.FETCH);
            stream = FetchStream.open(channel, ShareServiceGrpc.getShareFetchMethod(), request, answer);
            return true;
        }

        @Override
        public boolean isClosed() {
            return stream != null && stream.isClosed();
        }

        @Override
        public void close() {
            if (stream != null) {
                stream.close();
            }
        }

        @Override
        public void dropConnection() {
            if (channel != null) {
                connections.drop(node, Lane.FETCH, channel);
            }
        }
    }

    @Override
    public Stream streamTo(NodeAddress node) {
        return new GrpcStream(connections, node);
    }

    @Override
    public void onOutcome() {
        wake.run();
    }

    @Override
    public long nowMs() {
        return MonotonicClock.nowMs();
    }

    @Override
    public void refreshLeaders(String topic) {
        metadata.requestUpdate(topic);
    }

    @Override
    public void onLeader(TopicPartition partition, LeaderHint leader) {
        metadata.onHint(partition, leader);
    }

    @Override
    public long offsetOf(ConsumerRecord record) {
        return record.offset();
    }

    @Override
    public LongFunction<@Nullable ConsumerRecord> decode(TopicPartition partition, ByteString batches) {
        RecordChunk chunk = RecordChunk.of(partition, List.of(batches.asReadOnlyByteBuffer()));
        return offset -> chunk == null ? null : chunk.next(offset);
    }
}
