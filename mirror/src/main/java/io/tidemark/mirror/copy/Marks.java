// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.client.transfer.BatchMark;
import io.tidemark.client.transfer.HistoryCheck;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Describes fetched batches for a {@link HistoryCheck}. */
final class Marks {
    private Marks() {}

    /** Reads only the header of the first batch. */
    static HistoryCheck.Probe probe(SourceRead.Records records) {
        ByteBuffer first = records.batches().slice();
        boolean found = first.remaining() >= RecordBatch.HEADER_BYTES;
        SourceRead.History history = records.history();
        return new HistoryCheck.Probe(
                records.session(),
                found ? of(first, history, 0) : null,
                found ? RecordBatch.leaderEpoch(first) : Checkpoint.NO_EPOCH,
                records.logStartOffset(),
                records.lastStableOffset(),
                history == null ? 0 : history.completeUntilMs());
    }

    /** The last of a response's leading batches that can be recognized later: by its arrival time, or else by its records. */
    static Optional<BatchMark> last(List<ByteBuffer> batches, SourceRead.@Nullable History history) {
        for (int i = batches.size() - 1; i >= 0; i--) {
            if (history != null || RecordBatch.count(batches.get(i)) > 0) {
                return Optional.of(of(batches.get(i), history, i));
            }
        }
        return Optional.empty();
    }

    private static BatchMark of(ByteBuffer batch, SourceRead.@Nullable History history, int index) {
        return history == null || index >= history.arrivalTimesMs().size()
                ? BatchMark.of(batch, -1)
                : BatchMark.of(batch, history.arrivalTimesMs().get(index), history.approximateEndOffset());
    }
}
