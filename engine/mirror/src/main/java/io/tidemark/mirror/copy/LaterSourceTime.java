// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.client.transfer.ReadSession;
import io.tidemark.mirror.source.SourceRead;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds a time by the source's clock that is later than the start of the search, without comparing clocks. Completeness times are
 * old until the copy has reached the source's high watermark. That offset holds only for the session that reported it: an unclean
 * election or a start from older data can remove it, so the search starts again in every session.
 */
final class LaterSourceTime {
    /** The first time can be an old one, and the second that of a round which was in flight, even on a deposed leader. */
    private static final int TIMES_NEEDED = 3;

    private @Nullable ReadSession session;

    /** The high watermark to reach; -1 before the first response. */
    private long endOffset = -1;

    /** A new leader's high watermark can lag, but its first rise covers everything that was committed before. */
    private boolean mayLag;

    /** The rising completeness times from {@link #endOffset} on: their number, and the last. */
    private int times;

    private long lastMs;

    /** Takes the response to a fetch at {@code offset}. Returns the time, or 0 if there is none yet. */
    long onFetched(SourceRead.Records records, long offset) {
        boolean isNewSession = endOffset < 0 || !Objects.equals(session, records.session());
        if (isNewSession || (mayLag && records.highWatermark() > endOffset)) {
            session = records.session();
            endOffset = records.highWatermark();
            mayLag = isNewSession;
            times = 0;
            lastMs = 0;
        }
        long timeMs = Objects.requireNonNull(records.history()).completeUntilMs();
        if (offset >= endOffset && timeMs > lastMs) {
            lastMs = timeMs;
            times++;
        }
        return times >= TIMES_NEEDED ? lastMs : 0;
    }
}
