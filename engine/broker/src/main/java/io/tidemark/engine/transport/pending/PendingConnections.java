// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.pending;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.tidemark.tls.PendingHandshakes;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Bounds the number and the age of connections that wait for a login or a request. At the limit, one is evicted as in
 * {@link PendingHandshakes}, so a new client always gets its chance. Add and remove a connection on its own thread.
 */
// A failed channel operation closes its channel, and nothing else remains to be done.
@SuppressWarnings("FutureReturnValueIgnored")
public final class PendingConnections {
    /** Checks are counted in place of time, so that a pause of this JVM harms no peer. */
    private static final int TIMEOUT_CHECKS = 10;

    private static final AttributeKey<PendingHandshakes.Slot> SLOT =
            AttributeKey.valueOf(PendingConnections.class, "slot");

    private final PendingHandshakes slots;
    private final Runnable onClosed;
    private final Map<Channel, Runnable> cancellations = new ConcurrentHashMap<>();
    private final ChannelFutureListener forget = closed -> remove(closed.channel());

    /** {@code onClosed} runs for each connection that exceeds a bound. */
    public PendingConnections(int limit, Runnable onClosed) {
        this.slots = new PendingHandshakes(limit);
        this.onClosed = onClosed;
    }

    /** Starts the connection's deadline, unless it is running already. */
    public void add(Channel channel) {
        if (cancellations.containsKey(channel) || !(channel.remoteAddress() instanceof InetSocketAddress remote)) {
            return;
        }
        PendingHandshakes.Slot slot = slots.enter(remote.getAddress(), () -> {
            onClosed.run();
            abort(channel);
        });
        channel.attr(SLOT).set(slot);
        if (channel.pipeline().get(SslHandler.class) != null) {
            slot.reach(PendingHandshakes.Stage.ENCRYPTED);
        }
        AtomicInteger checks = new AtomicInteger();
        Future<?> timer = channel.eventLoop()
                .scheduleWithFixedDelay(() -> check(channel, checks.incrementAndGet()), 1, 1, TimeUnit.SECONDS);
        cancellations.put(channel, () -> {
            slot.leave();
            timer.cancel(false);
        });
        channel.closeFuture().addListener(forget);
    }

    /** Records the progress of a connection, if it is waiting. */
    public static void reach(Channel channel, PendingHandshakes.Stage stage) {
        PendingHandshakes.Slot slot = channel.attr(SLOT).get();
        if (slot != null) {
            slot.reach(stage);
        }
    }

    /** Closes one connection to make room for a new one. Returns false if none is waiting. Thread-safe. */
    public boolean evict() {
        return slots.evict();
    }

    /** The connection has stopped waiting. */
    public void remove(Channel channel) {
        Runnable cancel = cancellations.remove(channel);
        if (cancel != null) {
            channel.closeFuture().removeListener(forget);
            cancel.run();
        }
    }

    private void check(Channel channel, int checks) {
        if (checks == TIMEOUT_CHECKS) {
            onClosed.run();
            channel.close();
        } else if (checks > TIMEOUT_CHECKS) {
            abort(channel);
        }
    }

    /** Skips the graceful shutdown of HTTP/2 and TLS, which waits for the peer. */
    private static void abort(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        (first == null ? channel : first).close();
    }
}
