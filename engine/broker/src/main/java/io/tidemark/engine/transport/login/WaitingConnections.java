// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.login;

import io.netty.channel.Channel;
import io.tidemark.engine.transport.pending.PendingConnections;

/** The connections that have not logged in, bounded as {@link PendingConnections}. Add and remove one on its own thread. */
public final class WaitingConnections {
    private final PendingConnections pending;

    /** {@code onClosed} runs for each connection that exceeds a bound. */
    public WaitingConnections(int limit, Runnable onClosed) {
        this.pending = new PendingConnections(limit, onClosed);
    }

    /** Starts the connection's deadline, unless it is running already. */
    public void add(Channel channel) {
        pending.add(channel);
    }

    /** Closes one connection to make room for a new one. Returns false if none is waiting. Thread-safe. */
    public boolean evict() {
        return pending.evict();
    }

    /** The connection has logged in. */
    public void remove(Channel channel) {
        pending.remove(channel);
    }
}
