// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchServiceGrpc;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends one fetch at a time on a connection's stream. Consumer thread only. */
final class FetchLink {
    private static final MethodDescriptor<FetchRequest, FetchResponse> STREAM =
            FetchResponseParser.parsing(FetchServiceGrpc.getFetchStreamMethod());

    /** A stream keeps the credential and the connection that it began with, so it is replaced before a token expires. */
    static final int STREAM_AGE_MAX_MS = 10_000;

    private final ManagedChannel channel;
    private @Nullable FetchStream<FetchRequest, FetchResponse> stream;
    private long openedMs;

    FetchLink(ManagedChannel channel) {
        this.channel = channel;
    }

    ManagedChannel channel() {
        return channel;
    }

    /** A stream has no deadline, so the caller enforces the timeout. */
    CompletableFuture<FetchResponse> fetch(FetchRequest request, long nowMs) {
        CompletableFuture<FetchResponse> answer = new CompletableFuture<>();
        if (stream == null || nowMs - openedMs >= STREAM_AGE_MAX_MS || !stream.send(request, answer)) {
            closeStream();
            stream = FetchStream.open(channel, STREAM, request, answer);
            openedMs = nowMs;
        }
        return answer;
    }

    /** The next fetch opens another stream. */
    void closeStream() {
        if (stream != null) {
            stream.close();
            stream = null;
        }
    }
}
