// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInitializer;
import org.apache.ratis.thirdparty.io.netty.util.AttributeKey;

/**
 * Stops the Raft port from accepting while too many connections wait for their thread. They hold descriptors, but count against no
 * other limit yet. Runs on the accepting thread. The engine has the same handler, but Ratis has its own shaded Netty.
 */
final class RaftListener extends ChannelInboundHandlerAdapter {
    private static final AttributeKey<Boolean> INSTALLED = AttributeKey.valueOf(RaftListener.class, "installed");

    private final int limit = RaftTransport.pendingLimit() / 2;
    private int waiting;

    private RaftListener() {}

    /** Ratis gives no access to its listening channel, so the first connection installs the handler there. */
    static void installFrom(Channel connection) {
        Channel listener = connection.parent();
        if (listener != null && listener.attr(INSTALLED).setIfAbsent(true) == null) {
            listener.pipeline().addFirst(new RaftListener());
        }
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
