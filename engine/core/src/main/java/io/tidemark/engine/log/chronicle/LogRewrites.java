// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.CompactionReport;
import io.tidemark.engine.log.ErasableLog;
import io.tidemark.engine.log.Erasure;
import io.tidemark.engine.log.chronicle.files.Pace;
import io.tidemark.engine.log.chronicle.files.SegmentGoneException;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/** Compacts a log and erases records, beside its other work. */
record LogRewrites(ChronicleLog log, LogState state, LogCleaner cleaner, LogAppender appender) implements ErasableLog {
    CompactionReport compact(CompactionPolicy policy, long segmentBytes, long nowMs, long upperOffset)
            throws IOException {
        try {
            return log.noting(() -> cleaner.run(policy, segmentBytes, nowMs, upperOffset));
        } catch (IOException failed) {
            if (state.isClosed() || failed instanceof SegmentGoneException) {
                // The log or the segment was deleted during the pass.
                return CompactionReport.nothing(state.cleanedEndOffset());
            }
            throw failed;
        }
    }

    @Override
    public Outcome erase(Erasure erasure, long bytesPerSecond, BooleanSupplier isHurried) throws IOException {
        try {
            return log.noting(() -> cleaner.erase(erasure, new Pace(bytesPerSecond, isHurried)));
        } catch (SegmentGoneException deleted) {
            return Outcome.UNFINISHED;
        }
    }

    @Override
    public boolean hasTombstonesBelow(long offset) throws IOException {
        return log.noting(() -> cleaner.hasTombstonesBelow(offset));
    }

    @Override
    public void roll() throws IOException {
        log.change(appender::roll);
    }
}
