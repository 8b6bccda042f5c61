// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.engine.transport.connection.ConnectionShares;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Future;
import org.apache.kafka.common.protocol.ApiKeys;

/** A connection's requests in flight. Sends their responses in request order. Runs on the connection's thread. */
final class ResponseQueue {
    private static final int OVERLAPPING_MAX = 256;
    private static final long WINDOW_MAX_BYTES = 16L << 20;

    private final Channel channel;
    private final NodeMemory memory;
    private final MemoryPool.Lease unsentLease;
    private final Runnable sent;
    private final Deque<Exchange> handling = new ArrayDeque<>();
    private long requestBytes;
    private int unsent;
    private long unsentBytes;
    private long writtenBytes;
    private boolean leased;

    /** @param sent runs when a response has left the process */
    ResponseQueue(Channel channel, NodeMemory memory, String peer, Runnable sent) {
        this.channel = channel;
        this.memory = memory;
        this.unsentLease = memory.responses().lease(peer);
        this.sent = sent;
    }

    /** Produce requests overlap within a window. Any other request runs alone, so it sees the effects of earlier ones. */
    boolean hasRoomFor(ApiKeys key) {
        if (isSending()) {
            return false;
        }
        return handling.isEmpty()
                || (key == ApiKeys.PRODUCE
                        && isProducing()
                        && handling.getLast().overlaps()
                        && handling.size() < OVERLAPPING_MAX
                        && requestBytes
                                < Math.min(WINDOW_MAX_BYTES, memory.produce().capacityBytes() / 3));
    }

    void add(Exchange exchange) {
        handling.add(exchange);
        requestBytes += exchange.sizeBytes();
    }

    /** Sends the responses that are due. */
    void flush() {
        boolean written = false;
        while (!handling.isEmpty() && handling.element().isDone()) {
            Exchange exchange = handling.element();
            // A fetch holds its own budget until it ends.
            boolean budgeted = isFetch(exchange.key());
            ByteBuf frame = exchange.takeResponse(
                    budgeted ? Integer.MAX_VALUE : memory.limits().messageObjectBytes(), channel);
            handling.remove();
            requestBytes -= exchange.sizeBytes();
            // A failed Produce request still holds the budget of its frame.
            exchange.overlap();
            if (frame == null) {
                exchange.end();
            } else {
                write(exchange, frame, budgeted ? 0 : frame.readableBytes());
                written = true;
            }
        }
        if (written) {
            channel.flush();
            chargeUnsent();
        }
    }

    private void write(Exchange exchange, ByteBuf frame, int chargedBytes) {
        writtenBytes += frame.readableBytes();
        unsent++;
        unsentBytes += chargedBytes;
        Future<?> unused = channel.write(frame).addListener(done -> {
            unsent--;
            unsentBytes -= chargedBytes;
            if (leased) {
                unsentLease.shrinkTo(unsentBytes);
                leased = unsentBytes > 0;
            }
            exchange.end();
            if (done.isSuccess()) {
                sent.run();
            } else {
                channel.pipeline().fireExceptionCaught(done.cause());
            }
        });
    }

    private void chargeUnsent() {
        if (unsentBytes > FrameReader.SMALL_BYTES) {
            leased = true;
            unsentLease.chargeTo(ConnectionShares.userOf(channel));
            if (!unsentLease.tryHold(unsentBytes)) {
                ConnectionShares.onRefused(channel, unsentLease, "memory for unsent responses");
                throw new BadConnectionException("there is no memory for the responses that it has not read");
            }
        }
    }

    boolean isEmpty() {
        return handling.isEmpty() && !isSending();
    }

    boolean isProducing() {
        return !handling.isEmpty() && handling.element().key() == ApiKeys.PRODUCE;
    }

    boolean isFetching() {
        return !handling.isEmpty() && isFetch(handling.element().key());
    }

    private static boolean isFetch(ApiKeys key) {
        return key == ApiKeys.FETCH || key == ApiKeys.SHARE_FETCH;
    }

    boolean isSending() {
        return unsent > 0;
    }

    /** Approximate. TLS splits a response into many buffers, so the progress of the current one is not enough. */
    long sentBytes() {
        ChannelOutboundBuffer outbound = channel.unsafe().outboundBuffer();
        return writtenBytes + (outbound == null ? 0 : outbound.currentProgress() - outbound.totalPendingWriteBytes());
    }

    /** Responses that were written end when Netty fails their writes. */
    void close() {
        while (!handling.isEmpty()) {
            handling.remove().end();
        }
    }
}
