// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannel;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalServerChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tidemark.engine.transport.connection.FrameReplacer;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchServiceGrpc;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that stand-ins are replaced. That depends on how gRPC frames and writes a message, which is not documented, and an
 * application that embeds a node can choose other versions of gRPC and Netty. The check sends stand-ins from a gRPC server to a
 * client over a connection in memory.
 */
final class StandInCheck {
    private static final Logger LOG = LoggerFactory.getLogger(StandInCheck.class);
    private static final long TIMEOUT_SECONDS = 30;

    /** gRPC flushes a stream's message at once, and that of a unary call with its trailers. */
    private static final List<MethodDescriptor<FetchRequest, FetchResponse>> METHODS = List.of(
            FetchServiceGrpc.getFetchMethod(),
            FetchServiceGrpc.getFetchStreamMethod().toBuilder()
                    .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                    .build());

    private static final FetchResponse REAL =
            FetchResponse.newBuilder().setThrottleTimeMs(1).build();

    /** gRPC's own allocator would keep a chunk of direct memory. */
    private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

    private static volatile boolean hasPassed;

    private StandInCheck() {}

    /** Runs the check, unless it has already passed in this process. */
    static boolean passes() {
        if (!hasPassed && passesWith(List.of())) {
            hasPassed = true;
        }
        return hasPassed;
    }

    /** Runs the check on a server with these interceptors, and logs a failure. */
    static boolean passesWith(List<ServerInterceptor> interceptors) {
        List<Runnable> endActions = new CopyOnWriteArrayList<>();
        try {
            exchange(ServerInterceptors.intercept(service(endActions), interceptors));
            return true;
        } catch (IOException | RuntimeException | LinkageError failure) {
            LOG.warn(
                    "The startup check of zero-copy gRPC fetches failed, so this node copies their records, which takes"
                            + " more CPU time; use the gRPC and Netty versions that Tidemark ships with",
                    failure);
            return false;
        } finally {
            endActions.forEach(Runnable::run);
        }
    }

    private static void exchange(ServerServiceDefinition service) throws IOException {
        EventLoop loop = new DefaultEventLoop(new DefaultThreadFactory("tidemark-check", true));
        LocalAddress address = new LocalAddress(UUID.randomUUID().toString());
        try {
            Server server = NettyServerBuilder.forAddress(address)
                    .channelFactory(StandInCheck::listener)
                    .bossEventLoopGroup(loop)
                    .workerEventLoopGroup(loop)
                    .withChildOption(ChannelOption.ALLOCATOR, HEAP)
                    .withChildOption(ChannelOption.SO_KEEPALIVE, null)
                    .directExecutor()
                    .addService(service)
                    .build()
                    .start();
            try {
                fetchFrom(address, loop);
            } finally {
                server.shutdownNow();
            }
        } finally {
            Future<?> unused = loop.shutdownGracefully(0, TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }

    private static void fetchFrom(LocalAddress address, EventLoop loop) throws IOException {
        ManagedChannel channel = NettyChannelBuilder.forAddress(address)
                .channelType(LocalChannel.class, LocalAddress.class)
                .eventLoopGroup(loop)
                .withOption(ChannelOption.ALLOCATOR, HEAP)
                .withOption(ChannelOption.SO_KEEPALIVE, null)
                .usePlaintext()
                .directExecutor()
                .build();
        try {
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            for (MethodDescriptor<FetchRequest, FetchResponse> method : METHODS) {
                if (!REAL.equals(
                        ClientCalls.blockingUnaryCall(channel, method, options, FetchRequest.getDefaultInstance()))) {
                    throw new IOException(method.getFullMethodName() + " returned another response than was sent");
                }
            }
        } finally {
            channel.shutdownNow();
        }
    }

    private static ServerChannel listener() {
        ServerChannel listener = new LocalServerChannel();
        listener.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object accepted) {
                ((Channel) accepted).pipeline().addFirst(new Installer());
                ctx.fireChannelRead(accepted);
            }
        });
        return listener;
    }

    /** Adds the replacer before the first bytes that gRPC's HTTP/2 handler reads. */
    private static final class Installer extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) {
            ChannelHandlerContext http2 = ctx.pipeline().context(Http2ConnectionHandler.class);
            if (http2 != null) {
                FrameReplacer.install(http2);
                ctx.pipeline().remove(this);
            }
            ctx.fireChannelRead(bytes);
        }
    }

    /** Responds to each call with a stand-in, and adds the action that discards it to {@code endActions}. */
    private static ServerServiceDefinition service(List<Runnable> endActions) {
        ServerCallHandler<FetchRequest, FetchResponse> handler = ServerCalls.asyncUnaryCall((request, out) -> {
            out.onNext((FetchResponse) FrameReplacer.standIn(REAL, connection -> realFrame(), endActions::add));
            out.onCompleted();
        });
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(FetchServiceGrpc.SERVICE_NAME);
        METHODS.forEach(method -> service.addMethod(method, handler));
        return service.build();
    }

    private static ByteBuf realFrame() {
        return Unpooled.buffer().writeByte(0).writeInt(REAL.getSerializedSize()).writeBytes(REAL.toByteArray());
    }
}
