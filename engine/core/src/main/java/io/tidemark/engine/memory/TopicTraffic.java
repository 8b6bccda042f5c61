// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.memory;

import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Predicate;

/**
 * Counts what clients write and read, by topic. It counts nothing until it is enabled, and then holds about 150 bytes for each
 * existing topic that a client has requested here. Thread-safe.
 */
public final class TopicTraffic {
    /** What is counted. */
    public enum Kind {
        BYTES_IN,
        RECORDS_IN,
        BYTES_OUT,
        WRITES,
        FAILED_WRITES,
        READS,
        FAILED_READS
    }

    /** The counters of one topic, or of all. */
    public static final class Counts {
        private final AtomicLongArray values = new AtomicLongArray(Kind.values().length);

        @SuppressWarnings("EnumOrdinal") // An index in memory only.
        public long get(Kind kind) {
            return values.get(kind.ordinal());
        }

        @SuppressWarnings("EnumOrdinal")
        private void add(Kind kind, long amount) {
            values.addAndGet(kind.ordinal(), amount);
        }
    }

    private final Map<UUID, Counts> byTopic = new ConcurrentHashMap<>();
    private final Counts total = new Counts();
    private volatile boolean isEnabled;

    public void enable() {
        isEnabled = true;
    }

    public boolean isEnabled() {
        return isEnabled;
    }

    /** The id must be that of a topic in the node's metadata, not one that a client has merely named. */
    public void add(UUID topicId, Kind kind, long amount) {
        if (isEnabled) {
            byTopic.computeIfAbsent(topicId, unused -> new Counts()).add(kind, amount);
            total.add(kind, amount);
        }
    }

    /** Includes the topics that have been forgotten. */
    public Counts total() {
        return total;
    }

    /** A copy of the map, with the live counters. */
    public Map<UUID, Counts> byTopic() {
        return Map.copyOf(byTopic);
    }

    /** Forgets the other topics. */
    public void retain(Predicate<UUID> exists) {
        byTopic.keySet().removeIf(exists.negate());
    }
}
