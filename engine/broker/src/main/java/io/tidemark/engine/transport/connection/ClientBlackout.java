// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Drops all traffic of client connections during a drill. The sockets stay open, so clients get no hint of the failure. They
 * are closed afterwards, because their streams have gaps. Thread-safe.
 */
// A failed channel operation closes its channel, and nothing else remains to be done.
@SuppressWarnings("FutureReturnValueIgnored")
final class ClientBlackout {
    /** Bounded by the connection limit. */
    private final Set<Channel> clients = ConcurrentHashMap.newKeySet();

    private boolean active;

    synchronized void add(Channel client) {
        clients.add(client);
        client.closeFuture().addListener(closed -> clients.remove(client));
        if (active) {
            client.pipeline().addFirst(new Drop());
        }
    }

    synchronized void set(boolean wanted) {
        if (active == wanted) {
            return;
        }
        active = wanted;
        for (Channel client : clients) {
            ChannelHandlerContext dropping = client.pipeline().context(Drop.class);
            if (wanted) {
                client.pipeline().addFirst(new Drop());
            } else if (dropping != null) {
                // Closing from here skips gRPC's graceful shutdown, which would wait for the peer.
                dropping.close();
            }
        }
    }

    private static final class Drop extends ChannelDuplexHandler {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ReferenceCountUtil.release(message);
        }

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            ReferenceCountUtil.release(message);
            promise.trySuccess();
        }
    }
}
