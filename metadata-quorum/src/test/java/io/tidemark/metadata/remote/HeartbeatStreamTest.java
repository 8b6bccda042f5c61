// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.tidemark.metadata.client.Heartbeat;
import io.tidemark.metadata.client.HeartbeatAnswer;
import io.tidemark.metadata.command.ClusterCommand.BrokerLife;
import io.tidemark.metadata.control.HealthReport;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.tls.NodeDialer;
import io.tidemark.v1.BrokerHeartbeatsRequest;
import io.tidemark.v1.BrokerHeartbeatsResponse;
import io.tidemark.v1.ControllerServiceGrpc;
import io.tidemark.v1.FollowMetadataRequest;
import io.tidemark.v1.FollowMetadataResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HeartbeatStreamTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final Server server;
    private final RemoteMetadataClient client;

    HeartbeatStreamTest() throws Exception {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new LateController())
                .directExecutor()
                .build()
                .start();
        client = RemoteMetadataClient.connect(
                "c1", List.of(new Endpoint("127.0.0.1", server.getPort())), NodeDialer.PLAINTEXT);
    }

    @AfterEach
    void stop() throws InterruptedException {
        client.close();
        server.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
    }

    @Test
    void aResponseCountsAlthoughTheNextHeartbeatHasBeenSent() {
        CompletionStage<HeartbeatAnswer> first = beat(1);
        beat(1);

        assertThat(first)
                .succeedsWithin(PATIENCE)
                .extracting(HeartbeatAnswer::leaseMs)
                .isEqualTo(1_500);
    }

    @Test
    void theHeartbeatsOfASilentStreamFail() {
        CompletionStage<HeartbeatAnswer> first = beat(2);
        CompletionStage<HeartbeatAnswer> second = beat(2);
        beat(2);

        assertThat(first).failsWithin(PATIENCE);
        assertThat(second).failsWithin(PATIENCE);
    }

    private CompletionStage<HeartbeatAnswer> beat(int brokerId) {
        return client.heartbeat(new Heartbeat(new BrokerLife(brokerId, 1), 0, false, false, HealthReport.NONE));
    }

    /** Responds to a heartbeat of broker 1 when the next one arrives, and to no other broker. */
    private static final class LateController extends ControllerServiceGrpc.ControllerServiceImplBase {
        @Override
        public void followMetadata(FollowMetadataRequest request, StreamObserver<FollowMetadataResponse> responses) {}

        @Override
        public StreamObserver<BrokerHeartbeatsRequest> brokerHeartbeats(
                StreamObserver<BrokerHeartbeatsResponse> responses) {
            return new StreamObserver<>() {
                @Override
                public void onNext(BrokerHeartbeatsRequest request) {
                    if (request.getBroker().getBrokerId() == 1 && request.getSequence() > 1) {
                        responses.onNext(BrokerHeartbeatsResponse.newBuilder()
                                .setSequence(request.getSequence() - 1)
                                .setLeaseMs(1_500)
                                .build());
                    }
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
