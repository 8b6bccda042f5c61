// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import java.io.File;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps entries from the Raft log while they might need a new segment and the process has no file descriptor for one. Ratis cannot
 * repeat a failed roll, so the node would have to stop. Entries that fit the open segment still pass. Thread-safe.
 */
final class LogRoom {
    static final String REFUSAL = "the voter is out of file descriptors; retry, and raise its ulimit -n";

    private static final long ENTRY_OVERHEAD_BYTES = 256;

    private final BooleanSupplier hasDescriptors;
    private final long usableBytes;
    private @Nullable Path directory;
    private @Nullable File segment;
    private long segmentTerm;
    private long admittedBytes;

    LogRoom(BooleanSupplier hasDescriptors, long segmentBytes) {
        this.hasDescriptors = hasDescriptors;
        // The margin is for Ratis' own entries and headers, and for entries that were admitted earlier and are not
        // written yet.
        this.usableBytes = segmentBytes - segmentBytes / 4;
    }

    /** Sets the directory of the log's segments. */
    synchronized void locate(Path segments) {
        directory = segments;
    }

    /** Whether a vote or a snapshot can be stored. */
    boolean admitsFiles() {
        return hasDescriptors.getAsBoolean();
    }

    /** Whether entries of this size may be appended in this term. Each term starts a segment. */
    synchronized boolean admits(long bytes, long term) {
        if (hasDescriptors.getAsBoolean()) {
            findSegment();
            segmentTerm = term;
            admittedBytes = 0;
            return true;
        }
        long after = admittedBytes + bytes + ENTRY_OVERHEAD_BYTES;
        // A roll renames the file. Reading its length needs no descriptor.
        boolean fits =
                segment != null && term == segmentTerm && segment.exists() && segment.length() + after <= usableBytes;
        if (fits) {
            admittedBytes = after;
        }
        return fits;
    }

    private void findSegment() {
        if (directory != null && (segment == null || !segment.exists())) {
            File[] open = directory.toFile().listFiles((parent, name) -> name.startsWith("log_inprogress_"));
            segment = open == null || open.length == 0 ? null : open[0];
        }
    }
}
