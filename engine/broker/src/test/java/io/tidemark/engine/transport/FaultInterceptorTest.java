// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.tidemark.engine.Polling;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchServiceGrpc;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class FaultInterceptorTest {
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final CompletableFuture<ServerCall<FetchRequest, FetchResponse>> guarded = new CompletableFuture<>();
    private final ServerCall.Listener<FetchRequest> listener = new FaultInterceptor()
            .interceptCall(new InterruptedCall(), new Metadata(), (call, headers) -> {
                guarded.complete(call);
                return new ServerCall.Listener<>() {
                    @Override
                    public void onMessage(FetchRequest malformed) {
                        throw Status.INTERNAL.asRuntimeException();
                    }
                };
            });
    private final Thread network = new Thread(() -> listener.onMessage(FetchRequest.getDefaultInstance()));

    @Test
    void aBadRequestDoesNotCloseTheCallUnderAResponse() throws InterruptedException {
        guarded.join().sendMessage(FetchResponse.getDefaultInstance());
        network.join();

        assertThat(events).containsExactly("message", "INTERNAL");
    }

    @Test
    void aResponseAfterABadRequestIsDropped() {
        listener.onMessage(FetchRequest.getDefaultInstance());

        guarded.join().sendHeaders(new Metadata());
        guarded.join().sendMessage(FetchResponse.getDefaultInstance());
        guarded.join().close(Status.OK, new Metadata());

        assertThat(events).containsExactly("INTERNAL");
    }

    /** A bad request arrives while this call sends a response. */
    private final class InterruptedCall extends ServerCall<FetchRequest, FetchResponse> {
        @Override
        public void sendMessage(FetchResponse response) {
            network.start();
            Polling.await().until(() -> !network.isAlive() || network.getState() == Thread.State.BLOCKED);
            events.add("message");
        }

        @Override
        public void sendHeaders(Metadata headers) {
            events.add("headers");
        }

        @Override
        public void close(Status status, Metadata trailers) {
            events.add(status.getCode().name());
        }

        @Override
        public void request(int messages) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<FetchRequest, FetchResponse> getMethodDescriptor() {
            return FetchServiceGrpc.getFetchStreamMethod();
        }
    }
}
