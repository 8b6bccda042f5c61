// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import org.jspecify.annotations.Nullable;

/** A record that a history has written. Entries are compared by identity, and logs with a common past share them. */
final class Entry {
    /** A record as a consumer sees it. Timestamps are unique within a history, and a null value is a tombstone. */
    record Content(long timestampMs, String key, @Nullable String value) {
        @Override
        public String toString() {
            return key + "=" + value;
        }
    }

    final Content content;
    final long sentMs;
    final long acknowledgedMs;
    private long removableFromMs = Long.MAX_VALUE;

    Entry(Content content, long sentMs, long acknowledgedMs) {
        this.content = content;
        this.sentMs = sentMs;
        this.acknowledgedMs = acknowledgedMs;
    }

    /** Fills an offset at which a log never had a record. */
    static Entry absent() {
        Entry entry = new Entry(new Content(0, "", null), 0, 0);
        entry.allowRemoval(0);
        return entry;
    }

    /** From this time on, any copy may lack the record. */
    void allowRemoval(long timeMs) {
        removableFromMs = Math.min(removableFromMs, timeMs);
    }

    boolean isRemovable(long timeMs) {
        return removableFromMs <= timeMs;
    }

    boolean isRemovable() {
        return removableFromMs != Long.MAX_VALUE;
    }

    @Override
    public String toString() {
        return content + (isRemovable() ? "?" : "");
    }
}
