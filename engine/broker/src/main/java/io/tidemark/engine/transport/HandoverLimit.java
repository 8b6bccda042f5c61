// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;

/**
 * Stops a listener from accepting while too many of its connections wait for a busy network thread. They hold descriptors, but
 * count against no other limit yet. Runs on the accepting thread.
 */
final class HandoverLimit extends ChannelInboundHandlerAdapter {
    private final int limit;
    private int waiting;

    HandoverLimit(int limit) {
        this.limit = limit;
    }

    @Override
    public void channelRead(ChannelHandlerContext listener, Object accepted) {
        count(listener, 1);
        ((Channel) accepted).pipeline().addLast(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel connection) {
                if (!listener.executor().isShuttingDown()) {
                    listener.executor().execute(() -> count(listener, -1));
                }
            }
        });
        listener.fireChannelRead(accepted);
    }

    private void count(ChannelHandlerContext listener, int change) {
        waiting += change;
        listener.channel().config().setAutoRead(waiting < limit);
    }
}
