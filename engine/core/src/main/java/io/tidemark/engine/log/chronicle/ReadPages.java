// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import java.util.concurrent.RejectedExecutionException;

/**
 * Releases the pages that reads have mapped, about once a second while a log is appended to. Otherwise everything that
 * followers and consumers have read stays in the process's resident set until the log is idle. The pages stay in the
 * page cache. Owner thread only; the release itself runs in the background.
 */
final class ReadPages {
    static final long INTERVAL_MS = 1000;

    private final LogPlace place;
    private final LogState state;
    private long requestedMs;
    private volatile boolean pending;

    ReadPages(LogPlace place, LogState state) {
        this.place = place;
        this.state = state;
        this.requestedMs = place.nowMs();
    }

    /**
     * Releases the pages if that is due.
     *
     * @param nowMs the wall clock, which may step back
     */
    void onAppend(long nowMs) {
        if (Math.abs(nowMs - requestedMs) < INTERVAL_MS || pending) {
            return;
        }
        requestedMs = nowMs;
        if (wereRead()) {
            pending = true;
            try {
                place.parts().ahead().execute(this::release);
            } catch (RejectedExecutionException closing) {
                pending = false;
            }
        }
    }

    private boolean wereRead() {
        for (SegmentSpan span : state.view().spans()) {
            if (span.segment().windows().wasRead()) {
                return true;
            }
        }
        return false;
    }

    private void release() {
        pending = false;
        for (SegmentSpan span : state.view().spans()) {
            span.segment().windows().depopulate(place.space());
        }
    }
}
