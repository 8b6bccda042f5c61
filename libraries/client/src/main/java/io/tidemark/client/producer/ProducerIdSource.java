// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import io.grpc.ManagedChannel;
import io.tidemark.client.metadata.Backoff;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.Lane;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.ThreadInbox;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.InitProducerIdRequest;
import io.tidemark.v1.InitProducerIdResponse;
import io.tidemark.v1.ProduceServiceGrpc;
import io.tidemark.wire.ErrorMessages;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Requests a producer id from one node after another until one succeeds. Sender thread only. */
final class ProducerIdSource {
    private static final int ATTEMPT_TIMEOUT_MS = 3_000;
    private static final int PAUSE_MS = 25;
    private static final int PAUSE_MAX_MS = 500;

    private final ClusterMetadata metadata;
    private final Connections connections;
    private final ThreadInbox inbox;
    private final Backoff backoff = new Backoff(PAUSE_MS, PAUSE_MAX_MS);
    private boolean isAsking;
    private int cursor;

    ProducerIdSource(ClusterMetadata metadata, Connections connections, ThreadInbox inbox) {
        this.metadata = metadata;
        this.connections = connections;
        this.inbox = inbox;
    }

    /** Receives the result of a request on the sender thread. */
    interface Listener {
        void onProducerId(long producerId, short producerEpoch);

        void onNoProducerId(ErrorCode error, String problem);
    }

    /** Sends a request, unless one is in flight or a backoff is pending. */
    void ask(long nowMs, Listener listener) {
        if (isAsking || !backoff.isOver(nowMs)) {
            return;
        }
        isAsking = true;
        List<NodeAddress> nodes = metadata.nodes();
        NodeAddress node = nodes.get(Math.floorMod(cursor++, nodes.size()));
        ManagedChannel channel = connections.channel(node, Lane.CONTROL);
        CompletableFuture<InitProducerIdResponse> answer = UnaryCall.start(
                channel,
                ProduceServiceGrpc.getInitProducerIdMethod(),
                InitProducerIdRequest.getDefaultInstance(),
                ATTEMPT_TIMEOUT_MS);
        UnaryCall.whenDone(answer, (response, failure) -> {
            dropIfBroken(node, channel, failure);
            inbox.add(() -> onDone(node, response, failure, listener));
        });
    }

    /** When {@link #ask} would ask again. */
    long nextAskMs(long nowMs) {
        return isAsking || backoff.isOver(nowMs) ? Long.MAX_VALUE : backoff.untilMs();
    }

    private void dropIfBroken(NodeAddress node, ManagedChannel channel, @Nullable Throwable failure) {
        if (failure != null && CallFault.of(failure).isConnectionFault()) {
            connections.drop(node, Lane.CONTROL, channel);
        }
    }

    private void onDone(
            NodeAddress node, @Nullable InitProducerIdResponse answer, @Nullable Throwable failure, Listener listener) {
        isAsking = false;
        if (answer != null && answer.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED) {
            backoff.reset();
            listener.onProducerId(answer.getProducerId(), (short) answer.getProducerEpoch());
            return;
        }
        backoff.onFailure(MonotonicClock.nowMs());
        String problem = failure != null ? CallFault.of(failure).message() : describe(answer);
        ErrorCode error = failure != null
                ? CallFault.of(failure).code()
                : Objects.requireNonNull(answer).getError();
        listener.onNoProducerId(error, "no producer id from " + node + ": " + problem);
    }

    private static String describe(@Nullable InitProducerIdResponse answer) {
        return answer == null ? "no response" : ErrorMessages.of(answer.getError(), answer.getErrorMessage());
    }
}
