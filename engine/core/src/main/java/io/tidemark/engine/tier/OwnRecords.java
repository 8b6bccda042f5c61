// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.MappedReads;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.TierContent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares the batches of a root with a leader's own. Leader epochs cannot tell them apart, because a cluster that starts from old disks
 * uses the same epochs and offsets again. Every call blocks.
 *
 * @param uploaded has the leader's records below its local start
 */
public record OwnRecords(
        TierTree tree, TierContent uploaded, PartitionLog log, long localStartOffset, long logEndOffset) {
    private record Batch(long baseOffset, int leaderEpoch, int crc) {}

    /** The offset from which a root's records are not the leader's; its end if all are. Histories never meet again. */
    public long commonEnd(TierContent root) throws TierException, IOException {
        long high = Math.max(root.getStartOffset(), Math.min(root.getEndOffset(), logEndOffset));
        long low = root.getStartOffset();
        if (low == high || isSame(root, high - 1)) {
            return high;
        }
        for (high--; low < high; ) {
            long middle = (low + high) >>> 1;
            if (isSame(root, middle)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** A batch that either side has lost, deleted or compacted contradicts nothing. */
    private boolean isSame(TierContent root, long offset) throws TierException, IOException {
        Batch own = own(offset);
        Batch other = own == null ? null : batchAt(tree, root, offset);
        return other == null || other.equals(own);
    }

    /** Whether the leader still has the root's batch at an offset, which shows that their histories are equal up to there. */
    public boolean has(TierContent root, long offset) throws TierException, IOException {
        Batch other = offset < logEndOffset ? batchAt(tree, root, offset) : null;
        return other != null && other.equals(own(offset));
    }

    private @Nullable Batch own(long offset) throws TierException, IOException {
        return offset >= localStartOffset ? onDisk(offset) : batchAt(tree, uploaded, offset);
    }

    /** Whether a later root has the last batch of an earlier one, and so all that it had not deleted. */
    public boolean continues(TierContent later, TierContent earlier) throws TierException {
        Batch last = batchAt(tree, earlier, earlier.getEndOffset() - 1);
        return last != null && last.equals(batchAt(tree, later, earlier.getEndOffset() - 1));
    }

    private @Nullable Batch onDisk(long offset) throws IOException {
        List<Batch> found = new ArrayList<>();
        try (LogSlice slice = log.readVerified(offset, 1, logEndOffset)) {
            MappedReads.run(() -> slice.forEachStamped((batch, stamp) -> add(batch, found)));
        }
        return found.isEmpty() ? null : found.get(0);
    }

    private static @Nullable Batch batchAt(TierTree tree, TierContent content, long offset) throws TierException {
        List<Batch> found = new ArrayList<>();
        try {
            if (offset >= content.getStartOffset() && offset < content.getEndOffset()) {
                tree.block(tree.blocksFrom(content, offset).get(0))
                        .batches(offset, 1, Long.MAX_VALUE)
                        .forEach(each -> add(each.batch(), found));
            }
        } catch (TierException failed) {
            if (failed.kind() == TierException.Kind.UNAVAILABLE) {
                throw failed;
            }
        }
        return found.isEmpty() ? null : found.get(0);
    }

    private static void add(ByteBuffer batch, List<Batch> found) {
        if (!CompactedBatches.isPlaceholder(batch)) {
            found.add(new Batch(RecordBatch.baseOffset(batch), RecordBatch.leaderEpoch(batch), RecordBatch.crc(batch)));
        }
    }
}
