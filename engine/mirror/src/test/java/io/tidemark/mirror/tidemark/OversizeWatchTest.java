// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.tidemark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.v1.FetchedPartition;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The two causes of gRPC's RESOURCE_EXHAUSTED. */
class OversizeWatchTest {
    @Test
    void aResponseBeyondTheLimitIsTooLarge() throws IOException, InterruptedException {
        FetchResponse large = FetchResponse.newBuilder()
                .addAllPartitions(Collections.nCopies(1_000, FetchedPartition.getDefaultInstance()))
                .build();

        assertThat(isTooLarge(responses -> {
                    responses.onNext(large);
                    responses.onCompleted();
                }))
                .isTrue();
    }

    @Test
    void anOverloadedServerIsNotWhateverItSays() throws IOException, InterruptedException {
        Status overloaded = Status.RESOURCE_EXHAUSTED.withDescription("exceeds maximum size");

        assertThat(isTooLarge(responses -> responses.onError(overloaded.asException())))
                .isFalse();
    }

    private static boolean isTooLarge(Consumer<StreamObserver<FetchResponse>> answer)
            throws IOException, InterruptedException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new FetchServiceGrpc.FetchServiceImplBase() {
                    @Override
                    public void fetch(FetchRequest request, StreamObserver<FetchResponse> responses) {
                        answer.accept(responses);
                    }
                })
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        server.getListenSockets().get(0))
                .usePlaintext()
                .build();
        try {
            OversizeWatch watch = new OversizeWatch();
            CallOptions options = watch.addTo(CallOptions.DEFAULT.withMaxInboundMessageSize(100));
            Throwable failure = catchThrowable(() -> ClientCalls.blockingUnaryCall(
                    channel, FetchServiceGrpc.getFetchMethod(), options, FetchRequest.getDefaultInstance()));
            assertThat(Status.fromThrowable(failure).getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            return watch.explains(failure);
        } finally {
            channel.shutdownNow().awaitTermination(1, TimeUnit.MINUTES);
            server.shutdownNow().awaitTermination();
        }
    }
}
