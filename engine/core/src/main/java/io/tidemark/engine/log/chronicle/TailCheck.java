// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.chronicle.files.Pace;
import io.tidemark.engine.log.chronicle.files.QueueHeader;
import io.tidemark.engine.log.chronicle.segment.MissingFiles;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentCheck;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices that the last segment's file is not as the appender left it, and reports the records that it has lost. Owner thread only. */
final class TailCheck {
    private static final Logger LOGGER = LoggerFactory.getLogger(TailCheck.class);
    private static final long INTERVAL_MS = 1000;

    private final LogPlace place;
    private final LogState state;
    private long checkedMs;

    TailCheck(LogPlace place, LogState state) {
        this.place = place;
        this.state = state;
    }

    /** A write to a file that is open succeeds even after its deletion. */
    void beforeAppend(long nowMs) {
        if (Math.abs(nowMs - checkedMs) >= INTERVAL_MS) {
            checkedMs = nowMs;
            state.checkLastSegment();
        }
    }

    /**
     * Whether the queue must not see the last segment, because it would wait seconds for the file's header. An empty file takes the
     * place of a missing one, so that a log without another copy stays in service.
     *
     * @param isTrusted whether the queue's header was valid when the log was opened
     */
    boolean mustHide(boolean isTrusted) throws IOException {
        SegmentSpan last = state.view().last();
        if (last == null) {
            return false;
        }
        Segment segment = last.segment();
        if (MissingFiles.of(last).isEmpty()) {
            return isTrusted && segment.generation() == 0 && !QueueHeader.isValid(segment.file());
        }
        state.checkLastSegment();
        if (Files.notExists(segment.file().path())) {
            Files.createFile(segment.file().path());
        }
        return true;
    }

    /** Verifies the last segment in the background. Its records may be intact although the queue cannot continue it. */
    void verifyLater() {
        SegmentSpan last = state.view().last();
        try {
            if (last != null) {
                place.background().execute(() -> verify(last));
            }
        } catch (RejectedExecutionException closing) {
            LOGGER.debug("{}: the store is closing", state.name(), closing);
        }
    }

    private void verify(SegmentSpan span) {
        try {
            String fault = SegmentCheck.faultOf(span, Pace.UNBOUNDED);
            if (!fault.isEmpty() && !span.segment().isRetired()) {
                state.foundDamage("segment " + span.segment().number() + ": " + fault);
            }
        } catch (IOException refused) {
            LOGGER.warn("{}: failed to verify the last segment; the scrubber will", state.name(), refused);
        }
    }
}
