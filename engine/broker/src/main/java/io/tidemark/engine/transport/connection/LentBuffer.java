// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.tidemark.engine.log.MappedReads;
import io.tidemark.engine.log.Platform;
import io.tidemark.engine.request.LentResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A send buffer that refers to a response's lent batches, and holds the response until Netty releases its last slice. So the
 * socket never gets bytes that were unpinned, even if the call is cancelled while they are queued.
 */
public final class LentBuffer {
    /** A response may pin a deleted file for between one and two of these intervals. */
    static final long ORPHAN_CHECK_MS = 30_000;

    private static final Logger LOG = LoggerFactory.getLogger(LentBuffer.class);

    /** Fits the chunks of every allocator in use. */
    private static final int COPY_MAX_BYTES = 1 << 20;

    /** Linux's limit on the pieces of one {@code writev}. */
    private static final int IOV_MAX = 1_024;

    private LentBuffer() {}

    /**
     * Makes a connection send the large batches of these buffers from their files. Call it on the connection's thread, before
     * the first write. It has no effect with TLS, or on a buffer that HTTP/2 has split into frames.
     */
    public static void sendFromFiles(Channel connection) {
        if (Platform.usesLinuxFacilities() && connection.pipeline().get(SslHandler.class) == null) {
            FileRegions.install(connection, FileRegions.PROCESS_DESCRIPTORS);
        }
    }

    /**
     * Joins the pieces of an encoded response. Those on the heap are copied. With TLS all are, because an unreadable page
     * would crash the JVM during encryption. Only for the channel's thread.
     *
     * @param pieces not changed; the direct ones must be batches of the response
     * @throws IllegalStateException if the response was released already
     */
    public static ByteBuf of(Channel channel, List<ByteBuffer> pieces, LentResponse<?> response) {
        Joined joined = new Joined(channel, response);
        boolean complete = false;
        try {
            ChannelPipeline pipeline = channel.pipeline();
            boolean inPlace = pipeline.get(SslHandler.class) == null;
            if (inPlace && pipeline.get(CheckedCopies.class) == null) {
                pipeline.addFirst(new CheckedCopies());
            }
            // After a failed copy, a pooled buffer still has the bytes of its last use.
            MappedReads.runUnchecked(() -> joined.fill(pieces, inPlace));
            complete = true;
            return joined;
        } finally {
            if (!complete) {
                joined.release();
            }
        }
    }

    /**
     * Copies a write that has more pieces than one system call takes. Netty would do so without a check for unreadable pages.
     * It sits next to the socket, because HTTP/2 joins the pieces of several responses.
     */
    private static final class CheckedCopies extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            if (!(message instanceof ByteBuf pieces) || pieces.nioBufferCount() <= IOV_MAX) {
                Future<?> unused = ctx.write(message, promise);
                return;
            }
            ByteBuf copy = null;
            try {
                ByteBuf target = ctx.alloc().directBuffer(pieces.readableBytes());
                copy = target;
                MappedReads.run(() -> target.writeBytes(pieces, pieces.readerIndex(), pieces.readableBytes()));
            } catch (IOException | OutOfMemoryError failure) {
                // The peer would take the bytes of the next write for the missing ones.
                LOG.warn(
                        "Closing the connection of {}: failed to copy a response",
                        ctx.channel().remoteAddress(),
                        failure);
                ReferenceCountUtil.release(copy);
                Future<?> unused = ctx.close();
                promise.tryFailure(failure);
                return;
            } finally {
                pieces.release();
            }
            Future<?> unused = ctx.write(copy, promise);
        }
    }

    /** The buffer itself, which {@link FileRegions} takes apart. */
    static final class Joined extends CompositeByteBuf {
        private final Channel channel;
        private final LentResponse<?> response;

        /** By component; null for a copy. */
        private final List<@Nullable ByteBuffer> batches = new ArrayList<>();

        private @Nullable Future<?> checks;
        private boolean wasOrphaned;

        /** Netty may append components later. */
        private int ownComponents = -1;

        Joined(Channel channel, LentResponse<?> response) {
            super(channel.alloc(), true, Integer.MAX_VALUE);
            if (!response.retain()) {
                throw new IllegalStateException("the fetch has ended");
            }
            this.channel = channel;
            this.response = response;
        }

        void fill(List<ByteBuffer> pieces, boolean inPlace) {
            int next = 0;
            while (next < pieces.size()) {
                int start = next;
                while (next < pieces.size() && !(inPlace && pieces.get(next).isDirect())) {
                    next++;
                }
                addCopies(pieces.subList(start, next));
                if (next < pieces.size()) {
                    batches.add(pieces.get(next));
                    addComponent(true, Unpooled.wrappedBuffer(pieces.get(next++)));
                }
            }

            ownComponents = numComponents();
            checks = channel.eventLoop()
                    .scheduleWithFixedDelay(this::check, ORPHAN_CHECK_MS, ORPHAN_CHECK_MS, TimeUnit.MILLISECONDS);
        }

        private void addCopies(List<ByteBuffer> run) {
            long leftBytes = 0;
            for (ByteBuffer piece : run) {
                leftBytes += piece.remaining();
            }
            ByteBuffer target = null;
            for (ByteBuffer piece : run) {
                int at = piece.position();
                while (at < piece.limit()) {
                    if (target == null || !target.hasRemaining()) {
                        int sizeBytes = (int) Math.min(leftBytes, COPY_MAX_BYTES);
                        ByteBuf copy = alloc().directBuffer(sizeBytes, sizeBytes);
                        addComponent(true, copy.writerIndex(sizeBytes));
                        batches.add(null);
                        target = copy.nioBuffer();
                        leftBytes -= sizeBytes;
                    }
                    int count = Math.min(target.remaining(), piece.limit() - at);
                    target.put(piece.slice(at, count));
                    at += count;
                }
            }
        }

        LentResponse<?> response() {
            return response;
        }

        /** The lent batch that a component wraps; null if the component is a copy. */
        @Nullable
        ByteBuffer batchAt(int component) {
            return batches.get(component);
        }

        private void check() {
            ChannelHandlerContext first = channel.pipeline().firstContext();
            if (wasOrphaned && first != null) {
                LOG.info(
                        "Closing the connection of {}, which is too slow to read records that were deleted meanwhile",
                        channel.remoteAddress());
                // Closing from here skips gRPC's graceful shutdown, which would wait for the peer.
                Future<?> unused = first.close();
            }
            wasOrphaned = response.isOrphaned();
        }

        /** Netty asks for each HTTP/2 frame, and the inherited method visits every component. */
        @Override
        public boolean isDirect() {
            return numComponents() == ownComponents || super.isDirect();
        }

        /** As {@link #isDirect}. */
        @Override
        public int nioBufferCount() {
            return numComponents() == ownComponents ? ownComponents : super.nioBufferCount();
        }

        @Override
        protected void deallocate() {
            super.deallocate();
            if (checks != null) {
                checks.cancel(false);
            }
            response.release();
        }
    }
}
