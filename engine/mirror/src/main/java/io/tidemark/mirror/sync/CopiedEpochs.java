// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.SourceEpoch;
import io.tidemark.wire.TopicStates;
import java.util.List;
import java.util.function.IntToLongFunction;

/**
 * Tells a span's records from those that a copy has at the same offsets, and that the source has lost in an unclean election. The copy's
 * batches have its own leader epochs, so this uses the source's epochs, which the copier records before it imports.
 *
 * @param endOffsets the log ends of the copy's partitions, or -1 without a leader; asked only where an epoch differs
 */
record CopiedEpochs(ClusterImage image, TopicImage copy, IntToLongFunction endOffsets) {
    /**
     * Whether a narrowed row still covers records of an earlier epoch, which their copier has yet to compare with the source. Until then
     * it could lose them, and copy the retracted ones in their place.
     */
    boolean isUndecided(Retraction narrowed) {
        return !narrowed.getReinstated()
                && narrowed.getSpansList().stream()
                        .anyMatch(span -> !isFinal(span)
                                && span.getStartOffset() < endOfEarlierEpochs(span)
                                && span.getStartOffset() < copiedEnd(span));
    }

    /** The row without the offsets at which the copy keeps other records. If that changes it, it is the next version. */
    Retraction narrow(Retraction row) {
        List<RetractedSpan> spans = row.getSpansList().stream()
                .map(span -> isFinal(span) ? shared(span) : withoutLater(withoutConfirmed(span, row.getTimeMs())))
                .filter(span -> span.getStartOffset() < span.getEndOffset())
                .toList();
        return row.getReinstated() || spans.equals(row.getSpansList())
                ? row
                : row.toBuilder()
                        .clearSpans()
                        .addAllSpans(spans)
                        .setVersion(row.getVersion() + 1)
                        .build();
    }

    private boolean isFinal(RetractedSpan span) {
        return !TopicStates.isCopy(copy.state())
                || !copier(span).getStopReason().isEmpty();
    }

    /** A source that has lost a span's records fills their offsets in a later epoch, and no copier stops for that. */
    private RetractedSpan withoutLater(RetractedSpan span) {
        return copier(span).getSourceEpochsList().stream()
                .filter(entry -> span.hasLeaderEpoch() && entry.getEpoch() > span.getLeaderEpoch())
                .findFirst()
                .map(SourceEpoch::getStartOffset)
                .filter(offset -> offset < span.getEndOffset() && offset < copiedEnd(span))
                .map(offset -> span.toBuilder().setEndOffset(offset).build())
                .orElse(span);
    }

    /** If a copy has matched its source since the retraction, a further election has brought its earlier records back there. */
    private RetractedSpan withoutConfirmed(RetractedSpan span, long retractedMs) {
        MirrorPartitionRecord copier = copier(span);
        // Unlike the log end, the saved end is never newer than the saved epochs.
        long startOffset = Math.min(endOfEarlierEpochs(span), copier.getEndOffset());
        return copier.getCompleteUntilMs() > retractedMs && startOffset > span.getStartOffset()
                ? span.toBuilder().setStartOffset(startOffset).build()
                : span;
    }

    /** Whatever the copy has below this offset is of an epoch before the span's. */
    private long endOfEarlierEpochs(RetractedSpan span) {
        long endOffset = Long.MAX_VALUE;
        List<SourceEpoch> epochs = copier(span).getSourceEpochsList();
        for (int i = epochs.size() - 1; i >= 0; i--) {
            if (epochs.get(i).getEpoch() >= 0 && epochs.get(i).getEpoch() < span.getLeaderEpoch()) {
                return endOffset;
            }
            endOffset = epochs.get(i).getStartOffset();
        }
        return 0;
    }

    /** Encloses the span's offsets that have its epoch, or an unknown one. The last recorded epoch has no end. */
    private RetractedSpan shared(RetractedSpan span) {
        if (!span.hasLeaderEpoch()) {
            return span;
        }
        List<SourceEpoch> epochs = copier(span).getSourceEpochsList();
        long first = span.getEndOffset();
        long end = span.getStartOffset();
        for (int i = -1; i < epochs.size(); i++) {
            int epoch = i < 0 ? -1 : epochs.get(i).getEpoch();
            long from =
                    Math.max(span.getStartOffset(), i < 0 ? 0 : epochs.get(i).getStartOffset());
            long to = Math.min(
                    span.getEndOffset(),
                    i + 1 < epochs.size() ? epochs.get(i + 1).getStartOffset() : Long.MAX_VALUE);
            if (from < to && (epoch < 0 || epoch == span.getLeaderEpoch())) {
                first = Math.min(first, from);
                end = to;
            }
        }
        return span.toBuilder().setStartOffset(first).setEndOffset(end).build();
    }

    private long copiedEnd(RetractedSpan span) {
        long endOffset = endOffsets.applyAsLong(span.getPartition());
        return endOffset < 0 ? copier(span).getEndOffset() : endOffset;
    }

    private MirrorPartitionRecord copier(RetractedSpan span) {
        return image.rows(MirrorLinks.PARTITIONS)
                .getOrDefault(
                        new PartitionKey(copy.topicId(), span.getPartition()),
                        MirrorPartitionRecord.getDefaultInstance());
    }
}
