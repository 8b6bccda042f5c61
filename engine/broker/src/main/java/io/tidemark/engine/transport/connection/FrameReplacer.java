// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufHolder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.tidemark.v1.FetchResponse;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends gRPC messages without copying them, which gRPC has no API for. gRPC frames a stand-in, and this handler replaces that
 * frame with the real one before gRPC's HTTP/2 handler sees it. Flow control and the completion of the write apply to the real
 * bytes. A stand-in contains a secret of the process, so no record can pass for one. It is also malformed, so one that is not
 * replaced fails its receiver's call. Thread-safe.
 */
public final class FrameReplacer extends ChannelOutboundHandlerAdapter {
    /** The size from which gRPC considers a stream not ready, so that it stays so until the real message is written. */
    private static final int PADDING_BYTES = 32 << 10;

    private static final ByteString PADDING = malformed(PADDING_BYTES);

    /** The partitions of consumers' and followers' responses. A receiver would skip a field that it does not know. */
    private static final int FIELD = FetchResponse.PARTITIONS_FIELD_NUMBER;

    private static final int GRPC_PREFIX_BYTES = 5;
    private static final int TOKEN_BYTES = 3 * Long.BYTES;
    private static final int FRAME_BYTES = GRPC_PREFIX_BYTES + fields(0, 0, 0).getSerializedSize();
    private static final long[] SECRET = new SecureRandom().longs(2).toArray();
    private static final AtomicLong IDS = new AtomicLong();

    /** An entry ends with its response at the latest, so the memory budgets bound these. */
    private static final Map<Long, Function<Channel, ByteBuf>> WAITING = new ConcurrentHashMap<>();

    private FrameReplacer() {}

    /** Adds a replacer to the connection of gRPC's HTTP/2 handler. */
    public static void install(ChannelHandlerContext http2) {
        http2.pipeline().addAfter(http2.name(), "tidemark-stand-ins", new FrameReplacer());
    }

    /**
     * The message to send in place of a fetch response, on a connection that has a replacer.
     *
     * @param type a message of the response's type
     * @param frame returns the encoded response with gRPC's length prefix; called at most once, on the connection's thread
     * @param onEnd takes an action that must run when the response has been written or never will be
     */
    public static Message standIn(Message type, Function<Channel, ByteBuf> frame, Consumer<Runnable> onEnd) {
        long id = IDS.incrementAndGet();
        WAITING.put(id, frame);
        onEnd.accept(() -> WAITING.remove(id));
        return type.newBuilderForType()
                .setUnknownFields(fields(SECRET[0], SECRET[1], id))
                .build();
    }

    /** No message starts like this: the tag has wire type 7, which does not exist, and its varint never ends. */
    private static ByteString malformed(int sizeBytes) {
        byte[] bytes = new byte[sizeBytes];
        Arrays.fill(bytes, (byte) 0xff);
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /** On the wire, the token is at the end. */
    private static UnknownFieldSet fields(long high, long low, long id) {
        byte[] token = ByteBuffer.allocate(TOKEN_BYTES)
                .putLong(high)
                .putLong(low)
                .putLong(id)
                .array();
        UnknownFieldSet.Field field = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(PADDING)
                .addLengthDelimited(UnsafeByteOperations.unsafeWrap(token))
                .build();
        return UnknownFieldSet.newBuilder().addField(FIELD, field).build();
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        Future<?> unused = ctx.write(
                message instanceof ByteBufHolder frame && isStandIn(frame.content()) ? replace(ctx, frame) : message,
                promise);
    }

    private static boolean isStandIn(ByteBuf frame) {
        int at = frame.writerIndex() - TOKEN_BYTES;
        return frame.readableBytes() == FRAME_BYTES
                && ((frame.getLong(at) ^ SECRET[0]) | (frame.getLong(at + Long.BYTES) ^ SECRET[1])) == 0;
    }

    /** An exception fails the write, and gRPC then resets the stream. */
    private static ByteBufHolder replace(ChannelHandlerContext ctx, ByteBufHolder standIn) {
        try {
            ByteBuf content = standIn.content();
            Function<Channel, ByteBuf> real = WAITING.remove(content.getLong(content.writerIndex() - Long.BYTES));
            if (real == null) {
                throw new IllegalStateException("the fetch has ended");
            }
            return standIn.replace(real.apply(ctx.channel()));
        } finally {
            standIn.release();
        }
    }
}
