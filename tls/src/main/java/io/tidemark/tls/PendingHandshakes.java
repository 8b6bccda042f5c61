// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.net.InetAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the connections of a port that have not completed a handshake. At the limit, the address with the most such connections
 * loses its oldest, so that one host cannot lock out the others. Thread-safe.
 */
public final class PendingHandshakes {
    private final int limit;
    private final Map<InetAddress, Set<Runnable>> byAddress = new LinkedHashMap<>();
    private int size;

    /** @param limit at least 1 */
    public PendingHandshakes(int limit) {
        this.limit = limit;
    }

    /**
     * Adds a connection.
     *
     * @param close closes it without blocking; called on any thread
     * @return removes it; may be run more than once
     */
    public Runnable add(InetAddress address, Runnable close) {
        Runnable evicted = insert(address, close);
        if (evicted != null) {
            evicted.run();
        }
        return () -> remove(address, close);
    }

    private synchronized @Nullable Runnable insert(InetAddress address, Runnable close) {
        byAddress.computeIfAbsent(address, first -> new LinkedHashSet<>()).add(close);
        if (++size <= limit) {
            return null;
        }
        var busiest = Collections.max(byAddress.entrySet(), Comparator.comparingInt(entry -> entry.getValue()
                .size()));
        Runnable oldest = busiest.getValue().iterator().next();
        remove(busiest.getKey(), oldest);
        return oldest;
    }

    private synchronized void remove(InetAddress address, Runnable close) {
        Set<Runnable> pending = byAddress.get(address);
        if (pending != null && pending.remove(close)) {
            size--;
            if (pending.isEmpty()) {
                byAddress.remove(address);
            }
        }
    }
}
