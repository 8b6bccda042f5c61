// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractEventExecutorGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.tidemark.wire.ConnectionKind;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;

/** The serving threads, except that control connections are registered with a group of their own. */
public final class RoutingGroup extends AbstractEventExecutorGroup implements EventLoopGroup {
    private final EventLoopGroup serving;
    private final EventLoopGroup control;

    /** The caller remains responsible for shutting down {@code control}. */
    public RoutingGroup(EventLoopGroup serving, EventLoopGroup control) {
        this.serving = serving;
        this.control = control;
    }

    @Override
    public ChannelFuture register(Channel connection) {
        return groupOf(connection).register(connection);
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        return groupOf(promise.channel()).register(promise);
    }

    @Override
    @SuppressWarnings("deprecation")
    public ChannelFuture register(Channel connection, ChannelPromise promise) {
        return register(promise);
    }

    private EventLoopGroup groupOf(Channel connection) {
        return ConnectionGate.kindOf(connection) == ConnectionKind.CONTROL ? control : serving;
    }

    @Override
    public EventLoop next() {
        return serving.next();
    }

    @Override
    public Iterator<EventExecutor> iterator() {
        return serving.iterator();
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        return serving.shutdownGracefully(quietPeriod, timeout, unit);
    }

    @Override
    @SuppressWarnings("deprecation")
    public void shutdown() {
        serving.shutdown();
    }

    @Override
    public Future<?> terminationFuture() {
        return serving.terminationFuture();
    }

    @Override
    public boolean isShuttingDown() {
        return serving.isShuttingDown();
    }

    @Override
    public boolean isShutdown() {
        return serving.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return serving.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return serving.awaitTermination(timeout, unit);
    }
}
