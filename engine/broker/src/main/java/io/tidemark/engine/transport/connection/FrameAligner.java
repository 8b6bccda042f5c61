// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http2.Http2CodecUtil;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Cuts a client's bytes at HTTP/2 frame boundaries. Given part of a frame, Netty's decoder would keep the whole read buffer and
 * merge the next into one of twice the size. This copies only the frame that straddles two reads, so a connection holds at
 * most one frame of 16 KiB, and a message occupies little more than its size.
 */
final class FrameAligner {
    static final int PREFACE_BYTES = 24;
    private static final int LENGTH_BYTES = 3;

    private final ByteBufAllocator allocator;
    private final Consumer<ByteBuf> frames;
    private long unframedBytes = PREFACE_BYTES;
    private @Nullable ByteBuf partial;

    /** @param frames takes ownership of buffers that hold whole frames */
    FrameAligner(ByteBufAllocator allocator, Consumer<ByteBuf> frames) {
        this.allocator = allocator;
        this.frames = frames;
    }

    /** Consumes and releases the buffer. */
    void accept(ByteBuf in) {
        try {
            while (in.isReadable()) {
                int readyBytes = partial == null ? readyBytes(in) : 0;
                if (readyBytes > 0) {
                    frames.accept(in.readRetainedSlice(readyBytes));
                } else {
                    collect(in);
                }
            }
        } finally {
            in.release();
        }
    }

    private int readyBytes(ByteBuf in) {
        int skipped = (int) Math.min(unframedBytes, in.readableBytes());
        unframedBytes -= skipped;
        int at = in.readerIndex() + skipped;
        while (at + knownBytes(in, at) <= in.writerIndex()) {
            at += knownBytes(in, at);
        }
        return at - in.readerIndex();
    }

    private void collect(ByteBuf in) {
        int limit = Http2CodecUtil.FRAME_HEADER_LENGTH + Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;
        if (partial == null) {
            // After a short read the connection may have to wait, so the buffer grows only later.
            partial = allocator.buffer(
                    in.readableBytes() <= ReadSizes.SHORT_BYTES
                            ? in.readableBytes()
                            : Math.min(limit, knownBytes(in, in.readerIndex())),
                    limit);
        }
        ByteBuf frame = partial;
        frame.writeBytes(in, Math.min(in.readableBytes(), knownBytes(frame, 0) - frame.readableBytes()));
        int frameBytes = knownBytes(frame, 0);
        if (frameBytes > limit) {
            // The decoder closes the connection as soon as it has this frame's header.
            unframedBytes = Long.MAX_VALUE;
        }
        if (frameBytes > limit || frameBytes == frame.readableBytes()) {
            partial = null;
            frames.accept(frame);
        }
    }

    /** The size of the frame at this index, or of its length field while that is incomplete. */
    private static int knownBytes(ByteBuf bytes, int at) {
        return bytes.writerIndex() - at < LENGTH_BYTES
                ? LENGTH_BYTES
                : Http2CodecUtil.FRAME_HEADER_LENGTH + bytes.getUnsignedMedium(at);
    }

    /** The full size of the frame that is incomplete; 0 if there is none. */
    int pendingFrameBytes() {
        return partial == null ? 0 : knownBytes(partial, 0);
    }

    void close() {
        if (partial != null) {
            partial.release();
            partial = null;
        }
    }
}
