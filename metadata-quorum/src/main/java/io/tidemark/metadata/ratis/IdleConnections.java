// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.tls.PendingHandshakes;
import java.net.InetSocketAddress;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.ProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;

/**
 * Limits the connections to a plaintext Raft port that have made no call, so that they cannot use up the node's file descriptors.
 * At the limit one of them is closed, so a voter can always connect. {@link RaftHandshake} does the same with TLS.
 */
// A failed channel operation closes its channel, and nothing else remains to be done.
@SuppressWarnings("FutureReturnValueIgnored")
final class IdleConnections implements InternalProtocolNegotiator.ProtocolNegotiator, ServerInterceptor {
    private static final Attributes.Key<Runnable> ON_CALL = Attributes.Key.create("tidemark-on-call");

    private final PendingHandshakes idle = new PendingHandshakes(RaftTransport.pendingLimit());

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                if (event instanceof ProtocolNegotiationEvent start) {
                    Attributes attributes = Attributes.newBuilder()
                            .set(ON_CALL, add(ctx.channel()))
                            .build();
                    ctx.pipeline()
                            .replace(
                                    this,
                                    null,
                                    InternalProtocolNegotiators.serverPlaintext()
                                            .newHandler(grpc));
                    ctx.fireUserEventTriggered(InternalProtocolNegotiationEvent.withAttributes(start, attributes));
                }
            }
        };
    }

    private Runnable add(Channel connection) {
        RaftListener.installFrom(connection);
        Runnable remove = idle.add(((InetSocketAddress) connection.remoteAddress()).getAddress(), () -> {
            // Closing from the first handler skips gRPC's graceful shutdown, which would wait for the peer.
            ChannelHandlerContext first = connection.pipeline().firstContext();
            (first == null ? connection : first).close();
        });
        connection.closeFuture().addListener(closed -> remove.run());
        return remove;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Runnable onCall = call.getAttributes().get(ON_CALL);
        if (onCall != null) {
            onCall.run();
        }
        return next.startCall(call, headers);
    }

    @Override
    public AsciiString scheme() {
        return AsciiString.of("http");
    }

    @Override
    public void close() {}
}
