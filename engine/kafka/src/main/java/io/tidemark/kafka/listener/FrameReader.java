// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.memory.NodeMemory;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Splits a connection's bytes into frames. A frame's first eight bytes give its size, API and version. Nothing is allocated
 * before the connection has accepted those and the receive budget covers the size. Socket reads reach only a little beyond an
 * accepted frame, so the bytes of a waiting connection stay in the kernel. Runs on the connection's thread.
 */
final class FrameReader {
    /** Frames and read-ahead of up to this size are covered by the connection limit, and take no budget. */
    static final int SMALL_BYTES = 8 << 10;

    /** Every node accepts this size, as on the gRPC listener. Larger frames have a budget of their own. */
    static final int ORDINARY_BYTES = 17 << 20;

    private static final int READ_MAX_BYTES = 256 << 10;
    private static final int READS_PER_TURN = 16;

    private final NodeMemory memory;
    private final MemoryPool.Lease ordinary;
    private final MemoryPool.Lease large;
    private final MemoryPool.Lease parked;
    private final Runnable granted;
    private final ByteBuffer prefix = ByteBuffer.allocate(Long.BYTES);
    private final Deque<ByteBuf> input = new ArrayDeque<>();
    private @Nullable ByteBuffer frame;
    private long inputBytes;
    private long consumedBytes;
    private boolean isLarge;
    private boolean claimed;
    private boolean parking;
    private boolean budgeted = true;

    /** @param granted called on any thread when {@link #read} can continue */
    FrameReader(NodeMemory memory, String peer, Runnable granted) {
        this.memory = memory;
        this.ordinary = memory.receive().lease(peer);
        this.large = memory.largeReceive().lease(peer);
        this.parked = memory.paused().lease(peer);
        this.granted = granted;
    }

    /** Before a login, frames are small and the limit on such connections covers them, so they take nothing from the pools. */
    void setBudgeted(boolean budgeted) {
        this.budgeted = budgeted;
    }

    /** The user whose share of the pools the frames count towards. */
    void chargeTo(String user) {
        ordinary.chargeTo(user);
        large.chargeTo(user);
        parked.chargeTo(user);
    }

    /** Lends the reader a network buffer while {@code consume} runs, and copies what is left of it. */
    void offer(ByteBuf bytes, Runnable consume) {
        if (!bytes.isReadable()) {
            return;
        }
        input.add(bytes);
        inputBytes += bytes.readableBytes();
        consume.run();
        if (input.pollLast() != null) {
            input.add(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(bytes)));
        }
        // Once the peer has closed its side, epoll delivers everything that the socket holds.
        if (inputBytes > 2 * SMALL_BYTES) {
            parking = true;
            if (budgeted ? !parked.tryHold(inputBytes) : inputBytes > 2L * KafkaLogin.FRAME_MAX_BYTES) {
                throw new BadConnectionException("there is no memory for the requests that it left behind");
            }
        }
    }

    /** Whether the size, API key and version of the next frame are known. */
    boolean readPrefix() {
        return fill(prefix.limit(prefix.capacity()));
    }

    /** Whether the size of the next frame is known. A bare SASL token has no header, and may be empty. */
    boolean readSize() {
        return fill(prefix.limit(Math.max(Integer.BYTES, prefix.position())));
    }

    /** How much of the next frame's content has been read with its size. */
    int prefixedBytes() {
        return prefix.position() - Integer.BYTES;
    }

    int sizeBytes() {
        return prefix.getInt(0);
    }

    short apiKey() {
        return prefix.getShort(Integer.BYTES);
    }

    short version() {
        return prefix.getShort(Integer.BYTES + Short.BYTES);
    }

    /** Accepts the frame and returns it without its size field; null until its memory and all its bytes are there. */
    @Nullable
    ByteBuffer read() {
        if (frame == null) {
            if (!reserve()) {
                return null;
            }
            frame = ByteBuffer.allocate(sizeBytes()).put(prefix.slice(Integer.BYTES, prefixedBytes()));
        }
        return fill(frame) ? frame.duplicate().flip() : null;
    }

    private boolean reserve() {
        if (sizeBytes() <= SMALL_BYTES || !budgeted) {
            return true;
        }
        isLarge = sizeBytes() > ORDINARY_BYTES;
        MemoryPool.Lease reserved = isLarge ? large : ordinary;
        boolean held = reserved.tryHold(sizeBytes());
        if (!held && !claimed) {
            reserved.await(sizeBytes(), granted);
            // An overdraft is granted at once. Waiting for the callback would allow only one request for each poll.
            held = reserved.bytes() >= sizeBytes();
        }
        claimed = true;
        return held;
    }

    private boolean fill(ByteBuffer target) {
        while (target.hasRemaining() && !input.isEmpty()) {
            ByteBuf first = input.element();
            int count = Math.min(target.remaining(), first.readableBytes());
            first.readBytes(target.slice(target.position(), count));
            target.position(target.position() + count);
            inputBytes -= count;
            consumedBytes += count;
            if (!first.isReadable()) {
                input.remove();
            }
        }
        return !target.hasRemaining();
    }

    /** Moves on to the next frame. The budget of this one is held until {@link #releaseFrame}. */
    void next() {
        frame = null;
        prefix.clear();
    }

    void releaseFrame() {
        if (claimed) {
            claimed = false;
            (isLarge ? large : ordinary).release();
        }
        if (parking) {
            parked.shrinkTo(inputBytes);
        }
    }

    /** Whether bytes have been read that cannot be used yet. */
    boolean hasBacklog() {
        return inputBytes > 0;
    }

    /** Whether the peer has begun a frame and it is its turn to continue. */
    boolean awaitsPeer() {
        return !hasBacklog() && (frame == null ? prefix.position() > 0 && prefix.hasRemaining() : frame.hasRemaining());
    }

    /** Whether {@link #read} has taken, or waits for, the memory of the current frame. */
    boolean isAccepted() {
        return claimed || frame != null;
    }

    /** Whether others wait for the budget that the current frame holds. */
    boolean isContended() {
        return claimed && frame != null && (isLarge ? memory.largeReceive() : memory.receive()).isExhausted();
    }

    long consumedBytes() {
        return consumedBytes;
    }

    void close() {
        input.clear();
        inputBytes = 0;
        next();
        releaseFrame();
    }

    /** Sizes the socket reads. */
    @SuppressWarnings("deprecation") // Netty deprecates the Handle type that its own interface returns.
    RecvByteBufAllocator readSizes() {
        return new DefaultMaxMessagesRecvByteBufAllocator(READS_PER_TURN) {
            @Override
            public Handle newHandle() {
                return new MaxMessageHandle() {
                    @Override
                    public int guess() {
                        return Math.min(READ_MAX_BYTES, SMALL_BYTES + (frame == null ? 0 : frame.remaining()));
                    }
                };
            }
        };
    }
}
