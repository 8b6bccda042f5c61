// SPDX-License-Identifier: Apache-2.0
package io.tidemark.socket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Settings;

/**
 * Allows the server to send larger HTTP/2 frames than the default 16 KiB, which gRPC has no option for. It waits until gRPC has
 * installed its handler, which is after the TLS handshake if there is one, sends one SETTINGS frame and removes itself.
 */
final class LargeFrames extends ChannelInboundHandlerAdapter {
    /** Keepalive sees only whole frames, so a much larger one would make a slow link look dead. */
    static final int FRAME_BYTES = 128 << 10;

    private LargeFrames() {}

    static Channel installOn(Channel channel) {
        channel.pipeline().addLast(new LargeFrames());
        return channel;
    }

    // If the write fails, the connection is closed and gRPC fails its calls.
    @SuppressWarnings("FutureReturnValueIgnored")
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        ChannelHandlerContext http2Context = ctx.pipeline().context(Http2ConnectionHandler.class);
        if (http2Context == null) {
            ctx.fireChannelReadComplete();
            return;
        }
        Http2ConnectionHandler http2 = (Http2ConnectionHandler) http2Context.handler();
        // The default would copy every read that follows an incomplete frame.
        http2.setCumulator(ByteToMessageDecoder.COMPOSITE_CUMULATOR);
        http2.encoder()
                .writeSettings(http2Context, new Http2Settings().maxFrameSize(FRAME_BYTES), http2Context.newPromise());
        ctx.pipeline().remove(this);
        // The HTTP/2 handler flushes on this event.
        ctx.fireChannelReadComplete();
    }
}
