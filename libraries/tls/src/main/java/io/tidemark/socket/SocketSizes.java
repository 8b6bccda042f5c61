// SPDX-License-Identifier: Apache-2.0
package io.tidemark.socket;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import java.util.function.Supplier;

/** How much clients and nodes pass to a socket at once. The defaults of Netty and HTTP/2 make large messages costly. */
public final class SocketSizes {
    /**
     * HTTP/2 frames are written together up to the high mark. That costs no memory: the frames are slices of messages that are
     * already in network buffers.
     */
    public static final WriteBufferWaterMark WRITE_MARKS = new WriteBufferWaterMark(512 << 10, 1 << 20);

    /** The largest read on an outgoing connection. Accepted connections are too numerous for it. */
    private static final int READ_BYTES = 256 << 10;

    private SocketSizes() {}

    /** Makes an outgoing connection use large writes, reads and response frames, on channels from {@code sockets}. */
    @SuppressWarnings("deprecation") // Netty 4.1 has only this name for the receive option.
    public static NettyChannelBuilder enlarge(NettyChannelBuilder builder, Supplier<Channel> sockets) {
        return builder.channelFactory(() -> LargeFrames.installOn(sockets.get()))
                .withOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_MARKS)
                .withOption(
                        ChannelOption.RCVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator(64, 2048, READ_BYTES).maxMessagesPerRead(16));
    }
}
