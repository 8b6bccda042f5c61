// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import io.tidemark.engine.tier.TierBlock;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.engine.tier.TierStore;
import io.tidemark.engine.tier.TierTree;
import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExtent;
import io.tidemark.v1.TierRange;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The blocks at the beginning of a wanted range that a root lists. They end before the first block with a batch that a restore would
 * leave out, so every transaction among them took effect by the restored time, or aborted.
 */
final class Selection {
    /** The batch to compare is searched in this many of the last objects. */
    private static final int TAIL_OBJECTS = 4;

    private final TierTree tree;
    private final TierRange range;
    private final Deque<TierExtent> tail = new ArrayDeque<>();

    /** The random parts of the data objects' keys, by prefix. */
    private final SortedMap<String, Set<Long>> objects = new TreeMap<>();

    private long endOffset;

    Selection(TierTree tree, TierContent content, TierRange range) throws TierException {
        this.tree = tree;
        this.range = range;
        this.endOffset = range.getStartOffset();
        tree.forEachObject(tree.extents(content), endOffset, this::add);
    }

    private boolean add(TierExtent object) throws TierException {
        TierKey key = TierKey.parse(object.getKey());
        if (key == null || object.getBaseOffset() > endOffset) {
            throw TierException.corrupt(object.getKey(), "it does not continue at offset " + endOffset);
        }
        long before = endOffset;
        for (TierExtent part : fits(object) ? List.of(object) : tree.children(object, endOffset)) {
            if (!fits(part)) {
                break;
            }
            endOffset = part.getEndOffset();
        }
        if (endOffset > before) {
            objects.computeIfAbsent(key.prefix(), unused -> new HashSet<>()).add(key.random());
            tail.addFirst(object.toBuilder().setEndOffset(endOffset).build());
            if (tail.size() > TAIL_OBJECTS) {
                tail.removeLast();
            }
        }
        return endOffset == object.getEndOffset();
    }

    private boolean fits(TierExtent extent) {
        return extent.getEndOffset() <= range.getEndOffset()
                && extent.getLastArrivalOrCommitMs() <= range.getUntilMs()
                && extent.getMaxTimestampMs() <= range.getMaxTimestampMs();
    }

    long endOffset() {
        return endOffset;
    }

    /** Where the selected objects lie. */
    Set<String> prefixes() {
        return objects.keySet();
    }

    /** Fails unless the store lists every selected object. */
    void requirePresent(TierStore store) throws TierException {
        for (Map.Entry<String, Set<Long>> entry : objects.entrySet()) {
            Set<Long> missing = new HashSet<>(entry.getValue());
            store.list(entry.getKey() + TierKey.Kind.DATA.label(), name -> {
                TierKey key = TierKey.parse(name);
                if (key != null) {
                    missing.remove(key.random());
                }
            });
            if (!missing.isEmpty()) {
                throw TierException.missing(String.format(
                        Locale.ROOT,
                        "%s%s*-%016x",
                        entry.getKey(),
                        TierKey.Kind.DATA.label(),
                        Collections.min(missing)));
            }
        }
    }

    /** The last batch that lies wholly in the selection and that a backup would have; null if there is none near its end. */
    @Nullable
    ByteBuffer lastVisibleBatch() throws TierException {
        for (TierExtent object : tail) {
            List<TierExtent> blocks = tree.children(object, range.getStartOffset());
            for (int i = blocks.size() - 1; i >= 0; i--) {
                TierBlock block = tree.block(blocks.get(i));
                List<ClosedTransaction> transactions = block.transactions();
                List<StampedBatch> batches = block.batches();
                for (int j = batches.size() - 1; j >= 0; j--) {
                    if (isVisible(batches.get(j).batch(), transactions)) {
                        return batches.get(j).batch();
                    }
                }
            }
        }
        return null;
    }

    private boolean isVisible(ByteBuffer batch, List<ClosedTransaction> transactions) {
        long offset = RecordBatch.baseOffset(batch);
        return offset >= range.getStartOffset()
                && RecordBatch.count(batch) > 0
                && !RecordBatch.isControl(batch)
                && (!RecordBatch.isTransactional(batch)
                        || transactions.stream()
                                .anyMatch(closed -> closed.marker().isCommit()
                                        && closed.marker().producerId() == RecordBatch.producerId(batch)
                                        && closed.firstOffset() <= offset
                                        && offset < closed.markerOffset()));
    }
}
