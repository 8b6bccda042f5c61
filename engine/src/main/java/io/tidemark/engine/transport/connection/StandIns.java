// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufHolder;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.tidemark.engine.request.LentResponse;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends gRPC messages without copying them, which gRPC has no API for. gRPC frames a stand-in, and a handler in front of its
 * HTTP/2 handler replaces that frame with the real one. Flow control and the completion of the write apply to the real bytes.
 * A stand-in contains a secret that never leaves the process, so no record can pass for one. Thread-safe.
 */
public final class StandIns {
    /** The size from which gRPC considers a stream not ready, so that it stays so until the real message is written. */
    private static final int PADDING_BYTES = 32 << 10;

    private static final ByteString PADDING = UnsafeByteOperations.unsafeWrap(new byte[PADDING_BYTES]);

    /** No message has this field. */
    private static final int FIELD = 2047;

    private static final int GRPC_PREFIX_BYTES = 5;
    private static final int TOKEN_BYTES = 3 * Long.BYTES;
    private static final int FRAME_BYTES = GRPC_PREFIX_BYTES + fields(0, 0, 0).getSerializedSize();
    private static final long[] SECRET = new SecureRandom().longs(2).toArray();
    private static final AtomicLong IDS = new AtomicLong();

    /** An entry ends with its response at the latest, so the memory budgets bound these. */
    private static final Map<Long, Real> WAITING = new ConcurrentHashMap<>();

    private record Real(List<ByteBuffer> frame, LentResponse<?> response) {}

    private StandIns() {}

    /**
     * The message to send in place of a response, on a connection that {@link ConnectionGate} has admitted. The response must
     * stay held until gRPC has written the stand-in or the call has ended.
     *
     * @param frame the encoded response with gRPC's length prefix, as for {@link LentBuffer#of}
     */
    public static Message of(LentResponse<? extends Message> response, List<ByteBuffer> frame) {
        long id = IDS.incrementAndGet();
        WAITING.put(id, new Real(frame, response));
        response.onEnd(() -> WAITING.remove(id));
        return response.message()
                .newBuilderForType()
                .setUnknownFields(fields(SECRET[0], SECRET[1], id))
                .build();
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

    /** Sees the writes of one connection before gRPC's HTTP/2 handler does. */
    static final class Replacer extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            Future<?> unused = ctx.write(
                    message instanceof ByteBufHolder frame && isStandIn(frame.content())
                            ? replace(ctx, frame)
                            : message,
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
                Real real = WAITING.remove(content.getLong(content.writerIndex() - Long.BYTES));
                if (real == null) {
                    throw new IllegalStateException("the fetch has ended");
                }
                return standIn.replace(LentBuffer.of(ctx.channel(), real.frame, real.response));
            } finally {
                standIn.release();
            }
        }
    }
}
