// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.chronicle.files.Pace;
import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentCheck;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the segments of one log, since disks corrupt data at rest and recovery skips checkpointed ranges.
 * Single-threaded.
 */
final class LogScrub {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogScrub.class);

    private final LogState state;
    private final Set<Segment> logged = new HashSet<>();

    LogScrub(LogState state) {
        this.state = state;
    }

    /**
     * Runs one pass.
     *
     * @param found notified of each corrupt segment on every pass, since it may have been unable to act before (the
     *     replica had not started, or no other replica was in sync)
     */
    void run(Pace pace, FaultListener found) throws IOException {
        LogView view = state.view();
        logged.removeIf(segment -> view.indexOf(segment) < 0);
        for (SegmentSpan span : view.live()) {
            Segment segment = span.segment();
            String fault = SegmentCheck.faultOf(span, pace);
            if (!fault.isEmpty() && state.view().isLive(segment) && !state.isClosed()) {
                note(segment, fault);
                found.onFault("segment " + segment.number() + ": " + fault);
            }
        }
    }

    private void note(Segment segment, String fault) {
        if (logged.add(segment)) {
            LOGGER.error("{}: segment {} is corrupt: {}", state.name(), segment.number(), fault);
        }
        segment.suspect();
        state.foundDamage("segment " + segment.number() + ": " + fault);
    }

    /** Notified of corruption. */
    @FunctionalInterface
    interface FaultListener {
        /** Reports a fault, described in one line. */
        void onFault(String fault);
    }
}
