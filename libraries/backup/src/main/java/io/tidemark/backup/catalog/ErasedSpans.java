// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.SpanOffsets;
import java.nio.ByteBuffer;
import java.util.List;

/** The erased records of one timeline. */
public final class ErasedSpans {
    private final long approximateEndOffset;
    private final List<Span> spans;

    private record Span(RetractedSpan span, SpanOffsets offsets) {}

    /** Takes the erasures among the topic's retractions. */
    public ErasedSpans(Timeline timeline, List<Retraction> rows) {
        this.approximateEndOffset = timeline.approximateEndOffset();
        this.spans = rows.stream()
                .filter(Retraction::getErased)
                .flatMap(row -> row.getSpansList().stream())
                .filter(span -> span.getPartition() == timeline.partition())
                .map(span -> new Span(span, new SpanOffsets(span)))
                .toList();
    }

    public boolean mayHave(Chunk chunk) {
        return spans.stream().anyMatch(each -> each.offsets.hasAny(chunk.startOffset(), chunk.endOffset()));
    }

    /** The batch without them. */
    public ArrivedBatch removeFrom(ArrivedBatch stored) {
        ByteBuffer batch = stored.batch();
        long baseOffset = RecordBatch.baseOffset(batch);
        long stamp = ArrivalStamp.of(stored.arrivalMs(), baseOffset >= approximateEndOffset ? ArrivalStamp.EXACT : 0);
        List<Span> own = spans.stream()
                .filter(each -> each.offsets.hasAny(baseOffset, RecordBatch.endOffset(batch))
                        && RetractedSpans.selects(
                                each.span, RecordBatch.producerId(batch), RecordBatch.leaderEpoch(batch), stamp))
                .toList();
        return own.isEmpty()
                ? stored
                : new ArrivedBatch(
                        BatchSubset.without(batch, offset -> own.stream().anyMatch(each -> each.offsets.has(offset))),
                        stored.arrivalMs());
    }
}
