// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.log.LogSlice;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;

/** What readers see of a copied log: the batches before the first that is withheld, with placeholders for the void ones. */
final class VisibleSlice implements LogSlice {
    private final LogSlice stored;
    private final List<ByteBuffer> batches = new ArrayList<>();
    private final List<Long> stamps = new ArrayList<>();
    private long endOffset;
    private int sizeBytes;
    private boolean ended;

    private VisibleSlice(LogSlice stored, long fetchOffset) {
        this.stored = stored;
        this.endOffset = fetchOffset;
    }

    /** The slice itself if it hides nothing; otherwise a view that is valid as long as the slice. */
    static LogSlice of(LogSlice stored, long fetchOffset, MirrorCuts.Visibility visibility) {
        if (visibility.equals(MirrorCuts.Visibility.ALL)
                || stored.buffers().stream()
                        .noneMatch(batch -> isWithheld(batch, visibility) || isVoid(batch, visibility))) {
            return stored;
        }
        VisibleSlice visible = new VisibleSlice(stored, fetchOffset);
        stored.forEachStamped((batch, stamp) -> visible.add(batch, stamp, visibility));
        return visible;
    }

    private void add(ByteBuffer batch, long stamp, MirrorCuts.Visibility visibility) {
        ended |= isWithheld(batch, visibility);
        if (!ended) {
            endOffset = RecordBatch.endOffset(batch);
            ByteBuffer shown = isVoid(batch, visibility)
                    ? BatchSubset.placeholder(RecordBatch.baseOffset(batch), endOffset, RecordBatch.leaderEpoch(batch))
                    : batch;
            batches.add(shown);
            stamps.add(stamp);
            sizeBytes += shown.remaining();
        }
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
