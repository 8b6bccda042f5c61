// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the connections of a port that have not completed a handshake. They are grouped by address and stage, and at the limit
 * the largest group loses its oldest. So one host cannot lock out the others, and idle sockets cannot displace a peer that has
 * made progress. Thread-safe.
 */
public final class PendingHandshakes {
    /** How far a connection has come. */
    public enum Stage {
        /** It has sent nothing, or plaintext. */
        CONNECTED,
        /** It has begun a TLS handshake. */
        HANDSHAKING,
        /** Its TLS handshake is complete. */
        ENCRYPTED
    }

    private record Group(InetAddress address, Stage stage) {}

    private final int limit;
    private final Map<Group, Set<Slot>> groups = new LinkedHashMap<>();
    private final Map<Stage, Integer> stageSizes = new EnumMap<>(Stage.class);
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
        return enter(address, close)::leave;
    }

    /** As {@link #add}, for a connection that reports its progress. */
    public Slot enter(InetAddress address, Runnable close) {
        Slot slot = new Slot(close);
        synchronized (this) {
            slot.join(new Group(address, Stage.CONNECTED));
        }
        evictAbove(limit);
        return slot;
    }

    /** Closes one connection, as if the limit were exceeded. Returns false if there is none. */
    public boolean evict() {
        return evictAbove(0);
    }

    private boolean evictAbove(int count) {
        Slot oldest;
        synchronized (this) {
            if (size <= count) {
                return false;
            }
            oldest = groups.entrySet().stream()
                    .max(Comparator.<Map.Entry<Group, Set<Slot>>>comparingInt(
                                    group -> group.getValue().size())
                            .thenComparingInt(group ->
                                    stageSizes.getOrDefault(group.getKey().stage(), 0)))
                    .orElseThrow()
                    .getValue()
                    .iterator()
                    .next();
            oldest.leave();
        }
        oldest.close.run();
        return true;
    }

    /** The place of one connection. */
    public final class Slot {
        private final Runnable close;
        private @Nullable Group group;

        private Slot(Runnable close) {
            this.close = close;
        }

        /** Moves the connection to this stage, unless it has left. */
        public void reach(Stage stage) {
            synchronized (PendingHandshakes.this) {
                Group previous = group;
                if (previous != null) {
                    leave();
                    join(new Group(previous.address(), stage));
                }
            }
        }

        /** Removes the connection; may be called more than once. */
        public void leave() {
            synchronized (PendingHandshakes.this) {
                if (group != null) {
                    groups.computeIfPresent(
                            group, (key, slots) -> slots.remove(this) && slots.isEmpty() ? null : slots);
                    count(group, -1);
                    group = null;
                }
            }
        }

        private void join(Group next) {
            group = next;
            groups.computeIfAbsent(next, first -> new LinkedHashSet<>()).add(this);
            count(next, 1);
        }

        private void count(Group changed, int change) {
            size += change;
            stageSizes.merge(changed.stage(), change, Integer::sum);
        }
    }
}
