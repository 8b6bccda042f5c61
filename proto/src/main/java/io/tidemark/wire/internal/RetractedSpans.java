// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire.internal;

import io.tidemark.record.ArrivalStamp;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;

/** The meaning and the limits of a retraction's spans. */
public final class RetractedSpans {
    /** In all topics of one retraction. */
    public static final int SPANS_MAX = 10_000;

    public static final int CLUSTER_SPANS_MAX = 100_000;
    public static final int TOPICS_MAX = 1_000;
    public static final int REASON_MAX_CHARS = 1_000;

    /** Leaves room in a metadata entry. */
    public static final int REQUEST_MAX_BYTES = 480 << 10;

    private RetractedSpans() {}

    /**
     * Whether the span hides those records of a data batch that lie in its range. An import may have raised an approximate stamp, but
     * never lowers one, and keeps the batch's timestamps.
     */
    public static boolean selects(RetractedSpan span, long producerId, long arrivalStamp, long maxTimestampMs) {
        if (span.hasProducerId() && span.getProducerId() != producerId) {
            return false;
        }
        long arrivalMs = ArrivalStamp.timeMs(arrivalStamp);
        if (arrivalMs <= span.getArrivedUntilMs()) {
            return arrivalStamp == ArrivalStamp.NONE || arrivalMs >= span.getArrivedFromMs();
        }
        return !ArrivalStamp.isExact(arrivalStamp)
                && (!span.hasMaxTimestampMs() || maxTimestampMs <= span.getMaxTimestampMs());
    }

    /** One span for each partition, which encloses its others. */
    public static List<RetractedSpan> enclosing(List<RetractedSpan> spans) {
        Map<Integer, RetractedSpan> byPartition = new TreeMap<>();
        for (RetractedSpan span : spans) {
            byPartition.merge(
                    span.getPartition(),
                    span.toBuilder()
                            .clearProducerId()
                            .clearArrivedFromMs()
                            .clearMaxTimestampMs()
                            .build(),
                    (a, b) -> a.toBuilder()
                            .setStartOffset(Math.min(a.getStartOffset(), b.getStartOffset()))
                            .setEndOffset(Math.max(a.getEndOffset(), b.getEndOffset()))
                            .setArrivedUntilMs(Math.max(a.getArrivedUntilMs(), b.getArrivedUntilMs()))
                            .build());
        }
        return List.copyOf(byPartition.values());
    }

    /** The row without the offsets from each partition's end on. If that changes it, it is the next version, and may have no span. */
    public static Retraction below(Retraction row, IntToLongFunction endOffsets) {
        Retraction cut = RetractionParts.below(row, endOffsets);
        return row.getReinstated() || cut.equals(row)
                ? row
                : cut.toBuilder().setVersion(row.getVersion() + 1).build();
    }
}
