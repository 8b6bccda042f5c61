// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.chronicle.files.StoreHost;
import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.Segment;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.concurrent.TimeUnit;

/** Fsyncs the log. Any thread, also concurrently. */
final class LogFlush {
    private static final long MARK_FORCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LogState state;
    private final LogJournal journal;
    private final StoreHost host;
    private volatile long markForcedNanos;

    LogFlush(LogState state, LogJournal journal, StoreHost host) {
        this.host = host;
        this.markForcedNanos = host.nanoTime();
        this.journal = journal;
        this.state = state;
    }

    long flush() throws IOException {
        state.requireUsable();
        LogView view = state.view();
        long endOffset = view.logEndOffset();
        try {
            state.forceIfNew();
            for (Segment segment : view.unforcedSegments()) {
                segment.force();
            }
            state.flushed(view, endOffset);
            journal.afterFsync(view);
            forceMarkIfDue(view);
        } catch (ClosedByInterruptException e) {
            InterruptedIOException interrupted = new InterruptedIOException("interrupted during fsync");
            interrupted.initCause(e);
            throw interrupted;
        } catch (IOException e) {
            throw state.refuseOrFail("failed to fsync", e);
        }
        return state.flushedEndOffset();
    }

    /** Fsyncs the mark for a new log start, and otherwise at most once a second. A power loss may then lose flushed offsets, but no records. */
    private void forceMarkIfDue(LogView view) throws IOException {
        long nowNanos = host.nanoTime();
        if (state.flushedStartOffset() < view.logStartOffset() || nowNanos - markForcedNanos >= MARK_FORCE_NANOS) {
            markForcedNanos = nowNanos;
            state.forceMark();
            state.flushedStart(view);
        }
    }
}
