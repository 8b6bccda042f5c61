// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.EpochList;
import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The result of a recovery scan.
 *
 * @param lastNumber largest segment number seen; -1 for none
 * @param flushedEndOffset end of the fsynced records
 * @param cleanedEndOffset end of what was compacted
 * @param cleaningEndOffset the same, including a pass that did not finish
 * @param asClosed whether the log is exactly as it was closed
 * @param betweenAppends whether no append has left a trace after the last record
 * @param damaged whether it is corrupt or has lost fsynced records
 * @param mayLackRecords whether the corruption has cost it records that are in no corrupt range
 * @param faults inconsistencies found, one line each
 */
record ScannedLog(
        LogView view,
        EpochList epochs,
        int lastNumber,
        long flushedEndOffset,
        long cleanedEndOffset,
        long cleaningEndOffset,
        boolean asClosed,
        boolean betweenAppends,
        boolean damaged,
        boolean mayLackRecords,
        List<String> faults,
        Leftovers leftovers) {

    /** A log without files. */
    static ScannedLog empty() {
        return new ScannedLog(
                new LogView(0, 0, List.of(), 0),
                new EpochList(),
                -1,
                0,
                0,
                0,
                false,
                true,
                false,
                false,
                List.of(),
                new Leftovers(List.of(), List.of(), List.of(), List.of()));
    }

    /** The same log, which may have lost its last records for a reason that its files do not show. */
    ScannedLog lacking(String fault) {
        List<String> all = Stream.concat(faults.stream(), Stream.of(fault)).toList();
        return new ScannedLog(
                view,
                epochs,
                lastNumber,
                flushedEndOffset,
                cleanedEndOffset,
                cleaningEndOffset,
                false,
                false,
                true,
                true,
                all,
                leftovers);
    }

    /** Whether the log continues behind corrupt records. */
    boolean hasCorruptRanges() {
        return view.spans().stream().anyMatch(span -> !span.corruptRanges().isEmpty());
    }

    /** Closes the segment files. */
    void retire() throws IOException {
        for (SegmentSpan span : view.spans()) {
            span.segment().retire();
        }
        for (Segment segment : leftovers.superseded()) {
            segment.retire();
        }
    }

    /**
     * Files that are no longer part of the log.
     *
     * @param superseded fully truncated segments; deleted once the truncation marker is fsynced
     * @param unreachable files after a missing range; quarantined for inspection
     * @param dropped empty or previously dropped files; deleted at once
     * @param shortened files that stay in the log, but hold records behind a corrupt one; quarantined as well
     */
    record Leftovers(List<Segment> superseded, List<Path> unreachable, List<Path> dropped, List<Path> shortened) {}
}
