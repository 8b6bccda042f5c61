// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload.shares;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/** One encrypted connection of the greedy caller. It counts responses and does not decode them. Runs on its channel's thread. */
// A failed write closes the channel, which the caller then replaces.
@SuppressWarnings("FutureReturnValueIgnored")
final class GreedyConnection extends ChannelInboundHandlerAdapter {
    private static final int BEGINNING_BYTES = 1_000;

    private final Channel channel;
    private final Flood flood;
    private final @Nullable Http2ConnectionHandler http2;
    private long sent;
    private long answered;

    /** Takes over a channel whose TLS handshake is complete. */
    GreedyConnection(Channel channel, Protocol protocol, Flood flood) {
        this.channel = channel;
        this.flood = flood;
        boolean reads = flood.manner() != Flood.Manner.UNREAD;
        if (protocol == Protocol.KAFKA) {
            http2 = null;
            channel.config().setAutoRead(reads);
            channel.pipeline().addLast(new LengthFieldBasedFrameDecoder(Integer.MAX_VALUE, 0, Integer.BYTES), this);
            return;
        }
        http2 = new Http2ConnectionHandlerBuilder()
                .server(false)
                .gracefulShutdownTimeoutMillis(0)
                .frameListener(new Http2FrameAdapter() {
                    /** Bytes that are not reported as processed keep the flow control window closed. */
                    @Override
                    public int onDataRead(
                            ChannelHandlerContext ctx, int stream, ByteBuf data, int padding, boolean end) {
                        return reads ? data.readableBytes() + padding : 0;
                    }
                })
                .build();
        channel.pipeline().addLast(http2, this);
    }

    boolean canSend() {
        long open = http2 == null || flood.manner() == Flood.Manner.HOLD
                ? sent - answered
                : http2.connection().numActiveStreams();
        return channel.isActive() && channel.isWritable() && open < flood.inFlight();
    }

    void send(Request request) {
        sent++;
        ByteBuf bytes = Unpooled.wrappedBuffer(request.bytes());
        boolean complete = flood.manner() != Flood.Manner.UNFINISHED;
        if (!complete) {
            bytes.writerIndex(BEGINNING_BYTES);
        }
        if (http2 == null) {
            channel.write(bytes);
            return;
        }
        Http2Headers headers =
                new DefaultHttp2Headers().method("POST").scheme("https").authority("localhost");
        headers.add("content-type", "application/grpc").add("te", "trailers");
        request.headers().forEach(headers::add);
        ChannelHandlerContext ctx = channel.pipeline().context(http2);
        int stream = http2.connection().local().incrementAndGetNextStreamId();
        http2.encoder().writeHeaders(ctx, stream, headers, 0, false, ctx.newPromise());
        if (bytes.isReadable()) {
            http2.encoder().writeData(ctx, stream, bytes, 0, complete, ctx.newPromise());
        }
    }

    void flush() {
        channel.flush();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object response) {
        ReferenceCountUtil.release(response);
        answered += flood.manner() == Flood.Manner.HOLD ? 0 : 1;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }
}
