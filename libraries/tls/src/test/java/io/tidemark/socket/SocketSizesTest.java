// SPDX-License-Identifier: Apache-2.0
package io.tidemark.socket;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.v1.FetchedPartition;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SocketSizesTest {
    @SuppressWarnings("deprecation") // Netty 4.1 has only this event loop group.
    private final EventLoopGroup loop = new NioEventLoopGroup(1);

    private final NioSocketChannel socket = new NioSocketChannel();
    private final AtomicInteger largestFrame = new AtomicInteger();
    private final FetchResponse response = randomResponse();
    private final Server server = NettyServerBuilder.forAddress(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new FetchServiceGrpc.FetchServiceImplBase() {
                @Override
                public void fetch(FetchRequest request, StreamObserver<FetchResponse> observer) {
                    observer.onNext(response);
                    observer.onCompleted();
                }
            })
            .build();

    @BeforeEach
    void start() throws Exception {
        server.start();
    }

    @AfterEach
    void stop() throws Exception {
        server.shutdownNow().awaitTermination();
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
    }

    @ParameterizedTest
    @ValueSource(ints = {65_535, 4 << 20})
    void aStockServerSendsLargeFramesWithAnyWindow(int windowBytes) throws Exception {
        ManagedChannel channel = SocketSizes.enlarge(
                        NettyChannelBuilder.forAddress(server.getListenSockets().get(0)), () -> socket)
                .eventLoopGroup(loop)
                .flowControlWindow(windowBytes)
                .usePlaintext()
                .build();
        try {
            var stub = FetchServiceGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
            assertThat(stub.fetch(FetchRequest.getDefaultInstance()).equals(response))
                    .isTrue();
            loop.submit(this::watchFrames).get();

            assertThat(stub.fetch(FetchRequest.getDefaultInstance()).equals(response))
                    .isTrue();
            assertThat(largestFrame.get()).isGreaterThan(16 << 10).isLessThanOrEqualTo(LargeFrames.FRAME_BYTES);
        } finally {
            channel.shutdownNow().awaitTermination(1, TimeUnit.MINUTES);
        }
    }

    private void watchFrames() {
        Http2ConnectionDecoder decoder =
                socket.pipeline().get(Http2ConnectionHandler.class).decoder();
        decoder.frameListener(new Http2FrameListenerDecorator(decoder.frameListener()) {
            @Override
            public int onDataRead(ChannelHandlerContext ctx, int stream, ByteBuf data, int padding, boolean isLast)
                    throws Http2Exception {
                largestFrame.accumulateAndGet(data.readableBytes(), Math::max);
                return super.onDataRead(ctx, stream, data, padding, isLast);
            }
        });
    }

    private static FetchResponse randomResponse() {
        byte[] batches = new byte[3_000_000];
        new Random(1).nextBytes(batches);
        return FetchResponse.newBuilder()
                .addPartitions(FetchedPartition.newBuilder().setBatches(ByteString.copyFrom(batches)))
                .build();
    }
}
