// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchServiceGrpc;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends one fetch at a time on a connection: on a stream, or as unary calls to a broker older than 0.3.0. Consumer thread only. */
final class FetchLink {
    private static final MethodDescriptor<FetchRequest, FetchResponse> STREAM =
            FetchResponseParser.parsing(FetchServiceGrpc.getFetchStreamMethod());
    private static final MethodDescriptor<FetchRequest, FetchResponse> UNARY =
            FetchResponseParser.parsing(FetchServiceGrpc.getFetchMethod());

    /** A stream keeps the credential and the connection that it began with, so it is replaced before a token expires. */
    static final int STREAM_AGE_MAX_MS = 10_000;

    private final ManagedChannel channel;
    private @Nullable FetchStream<FetchRequest, FetchResponse> stream;
    private long openedMs;
    private boolean isUnary;

    FetchLink(ManagedChannel channel) {
        this.channel = channel;
    }

    ManagedChannel channel() {
        return channel;
    }

    /** A stream has no deadline, so the caller enforces the timeout too. */
    CompletableFuture<FetchResponse> fetch(FetchRequest request, long timeoutMs, long nowMs) {
        if (isUnary) {
            return UnaryCall.start(channel, UNARY, request, timeoutMs);
        }
        CompletableFuture<FetchResponse> answer = new CompletableFuture<>();
        if (stream == null || nowMs - openedMs >= STREAM_AGE_MAX_MS || !stream.send(request, answer)) {
            closeStream();
            stream = FetchStream.open(channel, STREAM, request, answer);
            openedMs = nowMs;
        }
        return answer;
    }

    /** Switches to unary calls, and returns true, if the failure means that the broker has no streams. */
    boolean fallsBackAfter(Throwable failure) {
        if (isUnary || Status.fromThrowable(failure).getCode() != Status.Code.UNIMPLEMENTED) {
            return false;
        }
        isUnary = true;
        return true;
    }

    /** The next fetch opens another stream. */
    void closeStream() {
        if (stream != null) {
            stream.close();
            stream = null;
        }
    }
}
