// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/** What readers see of a log: the batches before the first that is withheld, with placeholders for the void and the retracted ones. */
final class VisibleSlice implements LogSlice {
    private final LogSlice stored;
    private final List<ByteBuffer> batches = new ArrayList<>();
    private final List<Long> stamps = new ArrayList<>();
    private final Map<Long, Long> partlyHidden = new HashMap<>();
    private long endOffset;
    private int hiddenBytes;
    private int sizeBytes;
    private boolean ended;

    private VisibleSlice(LogSlice stored, long fetchOffset) {
        this.stored = stored;
        this.endOffset = fetchOffset;
    }

    /** The slice itself if it hides nothing; otherwise a view that is valid as long as the slice. */
    static LogSlice of(LogSlice stored, long fetchOffset, MirrorCuts.Visibility visibility, HiddenRecords hidden) {
        return of(stored, fetchOffset, visibility, hidden, false);
    }

    /** With {@code keepsHeaders}, a batch that is hidden as a whole counts as hidden in part. */
    static LogSlice of(
            LogSlice stored,
            long fetchOffset,
            MirrorCuts.Visibility visibility,
            HiddenRecords hidden,
            boolean keepsHeaders) {
        boolean isCut = !visibility.equals(MirrorCuts.Visibility.ALL)
                && stored.buffers().stream()
                        .anyMatch(batch -> isWithheld(batch, visibility) || isVoid(batch, visibility));
        if (!isCut && !mayHide(stored, hidden)) {
            return stored;
        }
        VisibleSlice visible = new VisibleSlice(stored, fetchOffset);
        stored.forEachStamped((batch, stamp) -> {
            HiddenRecords.Extent extent = hidden.extentOf(batch, stamp);
            visible.add(
                    batch,
                    stamp,
                    visibility,
                    keepsHeaders && extent == HiddenRecords.Extent.ALL ? HiddenRecords.Extent.PART : extent);
        });
        return visible;
    }

    /** The first batch counts from its start, because a reader gets all of it. */
    private static boolean mayHide(LogSlice stored, HiddenRecords hidden) {
        return !hidden.isEmpty()
                && stored.sizeBytes() > 0
                && hidden.mayHide(RecordBatch.baseOffset(stored.buffers().get(0)), stored.endOffset());
    }

    private void add(ByteBuffer batch, long stamp, MirrorCuts.Visibility visibility, HiddenRecords.Extent hidden) {
        ended |= isWithheld(batch, visibility);
        if (ended) {
            return;
        }
        endOffset = RecordBatch.endOffset(batch);
        boolean isRetracted = hidden == HiddenRecords.Extent.ALL;
        ByteBuffer shown = isRetracted || isVoid(batch, visibility)
                ? BatchSubset.vacancy(RecordBatch.baseOffset(batch), endOffset, RecordBatch.leaderEpoch(batch))
                : batch;
        if (hidden == HiddenRecords.Extent.PART) {
            partlyHidden.put(RecordBatch.baseOffset(batch), stamp);
        }
        batches.add(shown);
        stamps.add(stamp);
        sizeBytes += shown.remaining();
        hiddenBytes += isRetracted ? batch.remaining() - shown.remaining() : 0;
    }

    /** The batches that are still whole and need a {@link BatchSplitter}: their stamps by base offset. */
    Map<Long, Long> partlyHidden() {
        return partlyHidden;
    }

    /** How much smaller retractions have made the slice. */
    int hiddenBytes() {
        return hiddenBytes;
    }

    private static boolean isWithheld(ByteBuffer batch, MirrorCuts.Visibility visibility) {
        return visibility.withholds(RecordBatch.endOffset(batch), CommitTimes.of(batch));
    }

    private static boolean isVoid(ByteBuffer batch, MirrorCuts.Visibility visibility) {
        return visibility.isVoid(RecordBatch.endOffset(batch), RecordBatch.leaderEpoch(batch), CommitTimes.of(batch));
    }

    @Override
    public List<ByteBuffer> buffers() {
        return batches;
    }

    @Override
    public void forEachStamped(ObjLongConsumer<ByteBuffer> visitor) {
        for (int i = 0; i < batches.size(); i++) {
            visitor.accept(batches.get(i), stamps.get(i));
        }
    }

    @Override
    public int sizeBytes() {
        return sizeBytes;
    }

    @Override
    public long endOffset() {
        return endOffset;
    }

    @Override
    public void close() {
        stored.close();
    }
}
