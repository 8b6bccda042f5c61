// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.read;

import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.MappedReads;
import io.tidemark.engine.log.OffsetOutOfRangeException;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.Effect;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the end that the readers of a mirror partition can reach: the first batch that its cut withholds. A cut only moves
 * forward, so the search continues where the last one ended, and reads each batch header once. Thread-safe.
 */
public final class VisibleEnd {
    private static final int WINDOW_BYTES = 1 << 20;

    /** Limits one search. A cut that passes a long backlog at once takes several. */
    static final int WINDOWS_MAX = 64;

    private final PartitionLog log;
    private final TruncationCounter truncations;
    private volatile Progress progress = new Progress(0, ReaderCut.NONE, 0, null);

    /** Readers can reach the offset. Unless it is exact, they may get further. */
    public record End(long offset, boolean isExact) {}

    /** The cut withholds nothing below the offset. {@code next} is the batch there, if it has been read. */
    private record Progress(
            int truncations,
            ReaderCut cut,
            long offset,
            @Nullable Header next) {}

    private record Header(long endOffset, long commitMs, boolean isEmpty) {
        static Header of(ByteBuffer batch) {
            return new Header(RecordBatch.endOffset(batch), CommitTimes.of(batch), RecordBatch.count(batch) == 0);
        }
    }

    public VisibleEnd(PartitionLog log, TruncationCounter truncations) {
        this.log = log;
        this.truncations = truncations;
    }

    /** The result without reading the log. If it is not exact, {@link #find} reads from its offset. */
    public End known(ReaderCut cut, long upperOffset) {
        return cut.visibility().isCut() ? endOf(resume(cut), upperOffset) : new End(upperOffset, true);
    }

    /** Searches below an offset of committed batches. May block on the disk. */
    public End find(ReaderCut cut, long upperOffset) throws IOException {
        End end = known(cut, upperOffset);
        for (int window = 0; window < WINDOWS_MAX && !end.isExact(); window++) {
            Progress from = resume(cut);
            try (LogSlice slice = log.read(from.offset(), WINDOW_BYTES, upperOffset)) {
                Progress reached = MappedReads.get(() -> search(from, slice));
                progress = reached;
                end = endOf(reached, slice.sizeBytes() == 0 ? Math.min(from.offset(), upperOffset) : upperOffset);
            } catch (OffsetOutOfRangeException trimmed) {
                end = known(cut, upperOffset);
            }
        }
        return end;
    }

    /** A fetch for which the withheld batches are like an open transaction, at every isolation level. */
    public Effect.ServeFetch limit(Effect.ServeFetch fetch, ReaderCut cut) throws IOException {
        return limit(fetch, find(cut, fetch.highWatermark()).offset());
    }

    /** The same, where the readers' end is known. */
    public static Effect.ServeFetch limit(Effect.ServeFetch fetch, long endOffset) {
        return endOffset == fetch.highWatermark()
                ? fetch
                : new Effect.ServeFetch(
                        fetch.replyToken(),
                        fetch.fetchOffset(),
                        fetch.maxBytes(),
                        Math.min(fetch.upperOffset(), endOffset),
                        fetch.leaderEpoch(),
                        fetch.highWatermark(),
                        fetch.logStartOffset(),
                        fetch.logEndOffset(),
                        fetch.arrivalFloorMs(),
                        fetch.completeUntilMs(),
                        fetch.sealed(),
                        Math.min(fetch.lastStableOffset(), endOffset),
                        fetch.requestedStartOffset());
    }

    private Progress resume(ReaderCut cut) {
        Progress last = progress;
        int count = truncations.count();
        long startOffset = Math.max(cut.visibility().cutFromOffset(), log.logStartOffset());
        boolean holds = last.truncations() == count
                && last.offset() >= startOffset
                && last.cut().visibility().cutFromOffset() <= cut.visibility().cutFromOffset()
                && last.cut().visibility().cutMs() <= cut.visibility().cutMs();
        return holds
                ? new Progress(count, cut, last.offset(), last.next())
                : new Progress(count, cut, startOffset, null);
    }

    private Progress search(Progress from, LogSlice slice) {
        long offset = from.offset();
        for (ByteBuffer batch : slice.buffers()) {
            Header header = Header.of(batch);
            if (isWithheld(header, from.cut())) {
                return new Progress(from.truncations(), from.cut(), offset, header);
            }
            offset = header.endOffset();
        }
        return new Progress(from.truncations(), from.cut(), offset, null);
    }

    private End endOf(Progress reached, long upperOffset) {
        Header next = reached.next();
        return reached.offset() >= upperOffset
                ? new End(upperOffset, true)
                : new End(reached.offset(), next != null && isWithheld(next, reached.cut()));
    }

    private boolean isWithheld(Header batch, ReaderCut cut) {
        return cut.visibility().withholds(batch.endOffset(), batch.commitMs())
                || (batch.isEmpty() && cut.isUntrimmedGap(batch.endOffset(), log.logStartOffset()));
    }
}
