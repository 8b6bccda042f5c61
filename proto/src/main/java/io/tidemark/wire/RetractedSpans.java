// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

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

    /** Of all rows of a cluster. */
    public static final int CLUSTER_MAX_BYTES = 8 << 20;

    /** The format of a row that needs its bitmaps, or a compactor that knows it. A node of level 12 can apply neither. */
    public static final int FORMAT = 2;

    /** The cause and the remedies if a change would exceed the limits of a cluster. */
    public static final String NO_ROOM = "a cluster's retractions have at most " + CLUSTER_SPANS_MAX + " spans and "
            + (CLUSTER_MAX_BYTES >> 20) + " MiB; run `tidemark topic retractions --prune`, or reinstate those of"
            + " compacted topics for which `tidemark consume --retracted ID` prints nothing";

    private RetractedSpans() {}

    /** The id by which operators know the row's retraction. */
    public static String idOf(Retraction row) {
        return row.getPartOf().isEmpty() ? row.getId() : row.getPartOf();
    }

    /** Whether the row has anything that a node of level 12 would drop or misread. */
    public static boolean isNewer(Retraction row) {
        return row.getFormat() != 0
                || row.getErased()
                || !row.getPartOf().isEmpty()
                || row.getSpansList().stream()
                        .anyMatch(span -> !span.getOffsets().isEmpty());
    }

    /** Whether the span hides those records of a data batch that its {@link SpanOffsets} have. */
    public static boolean selects(RetractedSpan span, long producerId, int leaderEpoch, long arrivalStamp) {
        return (!span.hasProducerId() || span.getProducerId() == producerId)
                && isOfHistory(span, leaderEpoch, arrivalStamp);
    }

    /**
     * Whether a batch is of the log in which the span was selected. The epoch decides that, unless the span is of a copy or a rollback has
     * reused the epoch. An import may have raised an approximate stamp, but never lowers one.
     */
    public static boolean isOfHistory(RetractedSpan span, int leaderEpoch, long arrivalStamp) {
        if (span.hasLeaderEpoch() && span.getLeaderEpoch() != leaderEpoch) {
            return false;
        }
        long arrivalMs = ArrivalStamp.timeMs(arrivalStamp);
        return arrivalMs <= span.getArrivedUntilMs()
                ? arrivalStamp == ArrivalStamp.NONE || arrivalMs >= span.getArrivedFromMs()
                : !ArrivalStamp.isExact(arrivalStamp);
    }

    /** The row for a log that has imported the records, and so has given them its own leader epochs. */
    public static Retraction withoutEpochs(Retraction row) {
        Retraction.Builder copy = row.toBuilder();
        copy.getSpansBuilderList().forEach(RetractedSpan.Builder::clearLeaderEpoch);
        return copy.build();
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
                            .clearLeaderEpoch()
                            .clearOffsets()
                            .build(),
                    (a, b) -> a.toBuilder()
                            .setStartOffset(Math.min(a.getStartOffset(), b.getStartOffset()))
                            .setEndOffset(Math.max(a.getEndOffset(), b.getEndOffset()))
                            .setArrivedUntilMs(Math.max(a.getArrivedUntilMs(), b.getArrivedUntilMs()))
                            .build());
        }
        return List.copyOf(byPartition.values());
    }

    /**
     * The row without the offsets from each partition's end on. If that changes it, it is the next version, and may have no span.
     *
     * @param replacementsEndOffsets below them lie the replacements of the compacted records that each partition lacks
     */
    public static Retraction below(
            Retraction row, IntToLongFunction endOffsets, IntToLongFunction replacementsEndOffsets) {
        Retraction.Builder below = RetractionParts.below(row, endOffsets).toBuilder();
        if (row.hasSearch()) {
            below.getSearchBuilder().getPartitionsBuilderList().stream()
                    .filter(each -> each.getCompactedEndOffset() > 0)
                    .filter(each -> endOffsets.applyAsLong(each.getPartition())
                            < Math.max(
                                    each.getCompactedEndOffset(),
                                    replacementsEndOffsets.applyAsLong(each.getPartition())))
                    .forEach(each -> each.setLacksReplacements(true));
        }
        Retraction cut = below.build();
        return row.getReinstated() || cut.equals(row)
                ? row
                : cut.toBuilder().setVersion(row.getVersion() + 1).build();
    }
}
