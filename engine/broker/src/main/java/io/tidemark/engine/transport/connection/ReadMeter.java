// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.EventExecutor;
import io.tidemark.security.FairShare;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Charges a connection's reads, flushes and {@link WorkTurn}s, including their TLS, to its thread's {@link ReadRounds}, and fires
 * the {@link ReadTurn} events.
 */
final class ReadMeter extends ChannelInboundHandlerAdapter {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final ThreadLocal<ReadRounds> ROUNDS = ThreadLocal.withInitial(() -> new ReadRounds(threadNanos()));

    private boolean suspended;
    private boolean workWaits;
    private boolean measuring;

    /** Meters the connection from now on, if its user has a share. */
    static void install(Channel connection) {
        if (!ConnectionShares.userOf(connection).equals(FairShare.EXEMPT)
                && connection.pipeline().get(ReadMeter.class) == null) {
            connection.pipeline().addFirst(new ReadMeter());
        }
    }

    /** Flushes from a handler above TLS. gRPC decides when it sends, so its user pays by waiting with the next requests. */
    static void flush(ChannelHandlerContext above) {
        ChannelHandlerContext ctx = above.pipeline().context(ReadMeter.class);
        if (ctx == null) {
            above.flush();
        } else {
            ((ReadMeter) ctx.handler()).measure(ctx, above::flush);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        measure(ctx, () -> ctx.fireChannelRead(bytes));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == WorkTurn.AWAITED) {
            workOrWait(ctx);
        } else if (event == WorkTurn.IMMEDIATE) {
            measure(ctx, () -> ctx.fireUserEventTriggered(event));
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    /** Checks first, because a read is limited to a buffer, whereas this work can encrypt megabytes on each of many connections. */
    private void workOrWait(ChannelHandlerContext ctx) {
        charge(ctx, 0);
        workWaits = suspended;
        if (!suspended) {
            measure(ctx, () -> ctx.fireUserEventTriggered(WorkTurn.AWAITED));
        }
    }

    private void measure(ChannelHandlerContext ctx, Runnable work) {
        if (measuring) {
            work.run();
            return;
        }
        long startNanos = threadNanos();
        measuring = true;
        try {
            work.run();
        } finally {
            measuring = false;
        }
        charge(ctx, threadNanos() - startNanos);
    }

    private void charge(ChannelHandlerContext ctx, long readNanos) {
        String user = ConnectionShares.userOf(ctx.channel());
        if (user.equals(FairShare.EXEMPT)) {
            return;
        }
        ReadRounds rounds = ROUNDS.get();
        if (rounds.isIdle()) {
            planNext(rounds, ctx.executor());
        }
        if (rounds.charge(user, this, readNanos) && !suspended) {
            suspended = true;
            rounds.await(user, readNanos, () -> resume(ctx));
            ctx.fireUserEventTriggered(ReadTurn.SUSPENDED);
        }
    }

    private void resume(ChannelHandlerContext ctx) {
        suspended = false;
        if (ctx.channel().isActive()) {
            ctx.fireUserEventTriggered(ReadTurn.RESUMED);
            if (workWaits) {
                workOrWait(ctx);
            }
        }
    }

    /** CPU time where the JVM measures it, so that no user is charged for a preemption or a garbage collection. */
    private static long threadNanos() {
        long cpuNanos = THREADS.isCurrentThreadCpuTimeSupported() ? THREADS.getCurrentThreadCpuTime() : -1;
        return cpuNanos < 0 ? System.nanoTime() : cpuNanos;
    }

    /** Netty polls the sockets before it runs a task that another task has scheduled, but not before one passed to execute(). */
    private static void planNext(ReadRounds rounds, EventExecutor thread) {
        Future<?> unused = thread.schedule(
                () -> {
                    List<Runnable> resumed = rounds.next(threadNanos());
                    if (!rounds.isIdle()) {
                        planNext(rounds, thread);
                    }
                    resumed.forEach(Runnable::run);
                },
                0,
                TimeUnit.NANOSECONDS);
    }
}
