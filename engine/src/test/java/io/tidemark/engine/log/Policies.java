// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

/** Compaction policies for tests. */
public final class Policies {
    private Policies() {}

    /** No lag and no retention, and tombstones expire by age alone. */
    public static CompactionPolicy plain(
            long deleteRetentionMs, double minDirtyShare, int memoryBytes, long bytesPerSecond) {
        return new CompactionPolicy(
                deleteRetentionMs, minDirtyShare, memoryBytes, bytesPerSecond, Long.MAX_VALUE, 0, Long.MAX_VALUE, -1);
    }
}
