// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer.follow;

import io.tidemark.client.transfer.BatchMark;
import io.tidemark.client.transfer.ReadSession;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The unread records that a copy depends on, because it has passed the records that compaction removed for them. A source that
 * loses such a replacement can regain the older record, below the end of the copy, where nothing is compared.
 */
final class Replacements {
    private static final int SESSIONS_MAX = 16;

    private final List<Awaited> awaited = new ArrayList<>();

    /** In this session, the source had a log up to the offset, with no later epoch and no later arrival. */
    private record Awaited(@Nullable ReadSession session, long endOffset, int epoch, long timeMs) {}

    void clear() {
        awaited.clear();
    }

    /** For a copy that continues from stored state. */
    void await(long endOffset, int epoch, long timeMs) {
        awaited.add(new Awaited(null, endOffset, epoch, timeMs));
    }

    /** The copy has taken the leading batches of a response that had arrived by the time. */
    void onCopied(SourceResponse.Records records, int batches, long copyEndOffset, long timeMs) {
        if (batches == 0) {
            return;
        }
        ReadSession session = records.session();
        if (session != null && lacksRecords(records, batches, copyEndOffset)) {
            awaited.removeIf(each -> session.equals(each.session) && each.endOffset <= records.endOffset());
            Awaited next = new Awaited(session, records.endOffset(), session.leaderEpoch(), timeMs);
            if (awaited.size() == SESSIONS_MAX) {
                // The earlier limits can only cause a needless report.
                Awaited last = awaited.remove(SESSIONS_MAX - 1);
                next = new Awaited(null, Math.max(last.endOffset, next.endOffset), last.epoch, last.timeMs);
            }
            awaited.add(next);
        }
        long endOffset = RecordBatch.endOffset(records.batches().get(batches - 1));
        awaited.removeIf(each -> each.endOffset <= endOffset);
    }

    static boolean lacksRecords(SourceResponse.Records records, int batches, long copyEndOffset) {
        SourceResponse.History history = records.history();
        long offset = copyEndOffset;
        for (ByteBuffer batch : records.batches().subList(0, batches)) {
            if (history == null
                    ? Tombstones.isSparse(batch, offset)
                    : RecordBatch.count(batch) <= RecordBatch.lastOffsetDelta(batch)
                            && RecordBatch.baseOffset(batch) < history.compactedEndOffset()) {
                return true;
            }
            offset = RecordBatch.endOffset(batch);
        }
        return false;
    }

    /** Whether a response that continues the copy shows that the source has lost awaited records. */
    boolean areLost(SourceResponse.Records records, Copy copy) {
        for (Awaited each : awaited) {
            if (each.endOffset > copy.endOffset()
                    && !Objects.equals(each.session, records.session())
                    && (hasLaterBatch(records, copy.lastEpoch(), each) || endsBelow(records, copy, each))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Another history begins with a restart or with a new epoch, whose first batch compaction merges with no other. The time of any
     * other batch proves nothing, because the reader's clock may be behind.
     */
    private static boolean hasLaterBatch(SourceResponse.Records records, int lastEpoch, Awaited expected) {
        int previousEpoch = lastEpoch;
        ReadSession session = records.session();
        long startedMs = session == null ? 0 : session.brokerStartedMs();
        for (int index = 0; index < records.batches().size(); index++) {
            BatchMark mark = Objects.requireNonNull(records.mark(index));
            int epoch = RecordBatch.leaderEpoch(records.batches().get(index));
            boolean beginsEpoch = previousEpoch < 0 ? mark.content() != BatchMark.Content.NONE : epoch != previousEpoch;
            boolean followsRestart = startedMs > expected.timeMs
                    && mark.arrivalMs() >= startedMs
                    && (mark.content() != BatchMark.Content.NONE || mark.endOffset() <= expected.endOffset);
            if ((beginsEpoch || followsRestart)
                    && mark.baseOffset() < expected.endOffset
                    && (epoch > expected.epoch || mark.arrivalMs() > expected.timeMs)) {
                return true;
            }
            previousEpoch = epoch;
        }
        return false;
    }

    /** Neither a deposed leader nor one whose high watermark lags can promise that nothing more arrives before that time. */
    private static boolean endsBelow(SourceResponse.Records records, Copy copy, Awaited expected) {
        SourceResponse.History history = records.history();
        List<ByteBuffer> batches = records.batches();
        long endOffset = batches.isEmpty() ? copy.endOffset() : RecordBatch.endOffset(batches.get(batches.size() - 1));
        return history != null
                && history.completeUntilMs() > expected.timeMs
                && records.endOffset() <= endOffset
                && endOffset < expected.endOffset;
    }
}
