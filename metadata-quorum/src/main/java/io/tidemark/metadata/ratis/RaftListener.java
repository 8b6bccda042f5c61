// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInitializer;
import org.apache.ratis.thirdparty.io.netty.channel.ServerChannel;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;

/**
 * Stops the Raft port from accepting while too many connections wait for their thread. They hold descriptors, but count against no
 * other limit yet. Runs on the accepting thread. The engine has the same handler, but Ratis has its own shaded Netty.
 */
final class RaftListener extends ChannelInboundHandlerAdapter {
    private final int limit = RaftTransport.pendingLimit() / 2;
    private int waiting;

    private RaftListener() {}

    /** A listening channel for Ratis' event loops, which use epoll if it is available. */
    static ServerChannel newChannel() {
        ServerChannel listener = Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
        listener.pipeline().addLast(new RaftListener());
        return listener;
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
