// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.LogStore.StoredLog;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many logs of a store hold files and mappings. Above the limit, the owner of the least recently used log is
 * asked to close its files. If the owners fall behind, the thread that needs a file closes them itself first.
 * Thread-safe.
 */
final class OpenLogLimit {
    /** Logs that wait for their owner may exceed the limit by one part in this many. */
    private static final int OVERDRAFT_PARTS = 8;

    /** The files of evicted logs that Chronicle has yet to close may exceed it by one part in this many. */
    private static final int UNRELEASED_PARTS = 64;

    private final int most;
    private final UseOrder<ChronicleLog> unasked = new UseOrder<>(ChronicleLog::lastUse);
    private final Set<ChronicleLog> asked = new LinkedHashSet<>();
    private final AtomicLong evictions = new AtomicLong();
    private volatile long now;
    private volatile Consumer<StoredLog> restWanted = log -> {};

    /** @param most how many logs may hold files; at least 1 */
    OpenLogLimit(int most) {
        this.most = most;
    }

    /** Sets the listener that asks a log's owner to close the log's files. */
    void onRestWanted(Consumer<StoredLog> listener) {
        restWanted = listener;
    }

    /** A logical clock for LRU order. It advances only when a log reopens its files, the only time order matters. */
    long now() {
        return now;
    }

    /** Registers a log that is opening its files, and evicts another if the limit is exceeded. */
    void add(ChronicleLog log) {
        ChronicleLog longestUnused = admit(log);
        if (longestUnused != null) {
            restWanted.accept(longestUnused.stored());
            for (ChronicleLog late : overdue()) {
                if (late.tryRest()) {
                    break;
                }
            }
            // Chronicle closes files on a background thread, which can fall behind too. Catching up sleeps for 1 ms.
            if (evictions.incrementAndGet() % (most / UNRELEASED_PARTS + 1) == 0) {
                BackgroundResourceReleaser.releasePendingResources();
            }
        }
    }

    /** The logs that wait for their owner, oldest request first, if there are too many of them. */
    private synchronized List<ChronicleLog> overdue() {
        return asked.size() > most / OVERDRAFT_PARTS ? List.copyOf(asked) : List.of();
    }

    private synchronized @Nullable ChronicleLog admit(ChronicleLog log) {
        now++;
        ChronicleLog longestUnused = unasked.size() < most ? null : unasked.takeOldest();
        if (longestUnused != null) {
            asked.add(longestUnused);
        }
        unasked.add(log);
        return longestUnused;
    }

    /** Unregisters a log that is closing its files. */
    synchronized void remove(ChronicleLog log) {
        unasked.remove(log);
        asked.remove(log);
    }
}
