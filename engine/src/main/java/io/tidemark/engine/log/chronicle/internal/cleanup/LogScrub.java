// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.internal.cleanup;

import io.tidemark.engine.log.chronicle.internal.files.Pace;
import io.tidemark.engine.log.chronicle.internal.files.SegmentFile;
import io.tidemark.engine.log.chronicle.internal.log.LogPlace;
import io.tidemark.engine.log.chronicle.internal.log.LogState;
import io.tidemark.engine.log.chronicle.internal.segment.LogView;
import io.tidemark.engine.log.chronicle.internal.segment.Segment;
import io.tidemark.engine.log.chronicle.internal.segment.SegmentScan;
import io.tidemark.engine.log.chronicle.internal.segment.SegmentSpan;
import io.tidemark.engine.log.internal.Shortage;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the sealed segments of one log, since disks corrupt data at rest and recovery skips checkpointed ranges.
 * Single-threaded.
 */
public final class LogScrub {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogScrub.class);

    private final LogPlace place;
    private final LogState state;
    private final Set<Segment> logged = new HashSet<>();

    public LogScrub(LogPlace place, LogState state) {
        this.place = place;
        this.state = state;
    }

    /**
     * Runs one pass.
     *
     * @param found notified of each corrupt segment on every pass, since it may have been unable to act before (the
     *     replica had not started, or no other replica was in sync)
     */
    public void run(Pace pace, FaultListener found) throws IOException {
        LogView view = state.view();
        logged.removeIf(segment -> view.indexOf(segment) < 0);
        List<SegmentSpan> live = view.live();
        for (SegmentSpan span : live.subList(0, Math.max(0, live.size() - 1))) {
            Segment segment = span.segment();
            String fault = faultOf(span, pace);
            if (!fault.isEmpty() && state.view().isLive(segment) && !state.isClosed()) {
                note(segment, fault);
                found.onFault("segment " + segment.number() + ": " + fault);
            }
        }
    }

    private String faultOf(SegmentSpan span, Pace pace) throws IOException {
        Segment segment = span.segment();
        SegmentFile file = new SegmentFile(segment.file().path());
        try {
            SegmentScan scan = new SegmentScan(segment.number(), file, place.identity(), null, pace);
            scan.run();
            Segment read = scan.segment();
            if (read != null && isWhole(span, read)) {
                return "";
            }
            return scan.fault().isEmpty() ? "records are missing" : scan.fault();
        } catch (InterruptedIOException interrupted) {
            throw interrupted;
        } catch (ClosedByInterruptException interrupted) {
            throw new InterruptedIOException("interrupted while scrubbing");
        } catch (IOException unreadable) {
            if (Shortage.caused(unreadable)) {
                throw unreadable;
            }
            return "cannot be read: " + unreadable.getMessage();
        } finally {
            file.retire();
        }
    }

    /** Whether the span's live part is intact. Corruption in a truncated tail is ignored. */
    private static boolean isWhole(SegmentSpan span, Segment read) {
        return read.endPosition() >= span.segment().endPosition()
                || (!span.isWhole() && read.endOffset() >= span.endOffset());
    }

    private void note(Segment segment, String fault) {
        if (logged.add(segment)) {
            LOGGER.error("{}: segment {} is corrupt: {}", state.name(), segment.number(), fault);
        }
        try {
            state.foundDamage();
        } catch (IOException failed) {
            LOGGER.error("{}: failed to record the corruption in the mark file", state.name(), failed);
        }
    }

    /** Notified of corruption. */
    @FunctionalInterface
    public interface FaultListener {
        /** Reports a fault, described in one line. */
        void onFault(String fault);
    }
}
