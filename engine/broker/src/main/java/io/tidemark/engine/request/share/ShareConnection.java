// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/** A client's connection, whose share sessions end with it. */
public final class ShareConnection {
    private final Consumer<ShareConnection> onClosed;

    /** The open sessions that were opened here. For the share thread only. */
    final Set<ShareSession> sessions = new LinkedHashSet<>();

    private volatile boolean isClosed;

    ShareConnection(Consumer<ShareConnection> onClosed) {
        this.onClosed = onClosed;
    }

    /** Ends the sessions and releases the records of their members. May be called on any thread, and more than once. */
    public void close() {
        isClosed = true;
        onClosed.accept(this);
    }

    boolean isClosed() {
        return isClosed;
    }
}
