// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.tier.Head;
import io.tidemark.engine.tier.Heartbeat;
import io.tidemark.engine.tier.TierBlock;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.engine.tier.TierTree;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;
import io.tidemark.simulator.simulation.cluster.SimStore;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExtent;
import io.tidemark.v1.TierRecord;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The invariants of tiered storage: a row lists every offset from its start to its end, in objects that exist; those are committed
 * records, which only a failback changes; neither bound falls otherwise; and no disk gives up what no row has.
 */
public final class TierModel {
    private final Stage stage;
    private final SimStore store;
    private final TierTree tree;
    private final Map<PartitionKey, NavigableMap<Long, ByteBuffer>> uploaded = new HashMap<>();
    /** The ends of the roots that a leader took only in part. The rest may be the only copy, and stays until the next root. */
    private final Map<String, Long> fullEndOffsets = new HashMap<>();

    private long checkedIndex;
    private long checkedDeletions;

    public TierModel(Stage stage, SimStore store) {
        this.stage = stage;
        this.store = store;
        this.tree = new TierTree(store);
    }

    /** Checks the metadata entries since the last call, and the disks. */
    public void check() {
        ClusterImage now = stage.quorum().image();
        for (; checkedIndex < now.index(); checkedIndex++) {
            ClusterImage before = stage.quorum().imageAt(checkedIndex);
            ClusterImage after = stage.quorum().imageAt(checkedIndex + 1);
            after.rows(Tiers.TABLE).forEach((key, row) -> {
                TierRecord old = Tiers.row(before.rows(Tiers.TABLE), key);
                if (!row.equals(old) && after.partition(key) != null) {
                    onRow(key, old, row, isFailback(before, after, key));
                }
            });
        }
        boolean mayLackObjects = checkedDeletions != store.deletions();
        checkedDeletions = store.deletions();
        now.rows(Tiers.TABLE).forEach((key, row) -> {
            if (now.partition(key) != null && !row.getClosed()) {
                checkDisks(key, row);
                if (mayLackObjects && !store.keys().containsAll(reachedBy(row.getContent()))) {
                    violated("a listed object is never deleted", row);
                }
            }
        });
    }

    private static boolean isFailback(ClusterImage before, ClusterImage after, PartitionKey key) {
        return !Objects.equals(
                MirrorLinks.truncations(before).get(key),
                MirrorLinks.truncations(after).get(key));
    }

    private void onRow(PartitionKey key, TierRecord old, TierRecord row, boolean isFailback) {
        NavigableMap<Long, ByteBuffer> known = uploaded.computeIfAbsent(key, first -> new TreeMap<>());
        TierContent content = row.getContent();
        if (row.getClosed() || isFailback) {
            stage.world().reached(row.getClosed() ? "tier closed" : "tier cut by a failback");
            known.tailMap(row.getClosed() ? 0 : content.getEndOffset()).clear();
            if (content.getEndOffset() < old.getContent().getEndOffset()) {
                fullEndOffsets.remove(content.getRootKey());
            }
            return;
        }
        if (!old.getClosed()
                && (content.getStartOffset() < old.getContent().getStartOffset()
                        || content.getEndOffset() < old.getContent().getEndOffset())) {
            violated("the tier's bounds never fall", old + " became " + row);
        }
        if (!content.getRootKey().equals(old.getContent().getRootKey())) {
            stage.world().reached(content.getRootKey().isEmpty() ? "tier emptied" : "tier root committed");
            try {
                checkBatches(key, Tiers.from(content, firstNewOffset(old.getContent(), row)), known);
                checkContiguous(content);
                noteRest(content);
            } catch (TierException unreadable) {
                violated("every tiered offset is readable", unreadable.getMessage());
            }
        }
    }

    /** The objects of the old root were checked with it, but a merge writes their records again. */
    private long firstNewOffset(TierContent old, TierRecord row) throws TierException {
        for (TierExtent extent : tree.extents(row.getContent())) {
            TierKey key = TierKey.parse(extent.getKey());
            if (key != null && key.version() == row.getVersion() && extent.getBaseOffset() < old.getEndOffset()) {
                stage.world().reached(TierTree.isPage(extent) ? "tier page written" : "tier objects merged");
                return extent.getBaseOffset();
            }
        }
        return old.getEndOffset();
    }

    private void noteRest(TierContent content) throws TierException {
        String rootKey = content.getRootKey();
        long endOffset = rootKey.isEmpty() ? 0 : tree.root(rootKey).getContent().getEndOffset();
        if (endOffset > content.getEndOffset()) {
            stage.world().reached("tier root taken in part");
            fullEndOffsets.put(rootKey, endOffset);
        }
    }

    private void checkBatches(PartitionKey key, TierContent content, NavigableMap<Long, ByteBuffer> known)
            throws TierException {
        for (long offset = content.getStartOffset(); offset < content.getEndOffset(); ) {
            TierBlock block = tree.block(tree.blocksFrom(content, offset).get(0));
            for (StampedBatch next : block.batches(offset, Integer.MAX_VALUE, Long.MAX_VALUE)) {
                ByteBuffer batch = beforeErasures(key, next.batch());
                long baseOffset = RecordBatch.baseOffset(batch);
                ByteBuffer earlier = known.put(baseOffset, batch);
                if (baseOffset > offset || (earlier != null && !earlier.equals(batch))) {
                    violated("a tiered record never changes", key + " at offset " + offset);
                }
                offset = RecordBatch.endOffset(batch);
                if (!stage.oracle().isBeyondBudget(key)
                        && !stage.oracle().truth(key).holds(baseOffset, offset, RecordBatch.crc(batch))) {
                    violated("the tier holds only committed records", key + " at offset " + baseOffset);
                }
            }
        }
    }

    /** The batch as it was written, if erasures may have removed records from it and the rest are unchanged. */
    private ByteBuffer beforeErasures(PartitionKey key, ByteBuffer batch) {
        ClusterImage image = stage.quorum().image();
        // The quorum may have purged the topic since this root.
        if (Stream.of(Retractions.TABLE, Retractions.RETIRED)
                .flatMap(table -> image.rows(table).values().stream())
                .noneMatch(row -> row.getErased() && Uuids.of(row.getTopicId()).equals(key.topicId()))) {
            return batch;
        }
        ByteBuffer written = stage.oracle()
                .truth(key)
                .originals()
                .appended()
                .covering(RecordBatch.baseOffset(batch), RecordBatch.leaderEpoch(batch));
        return written != null
                        && RecordBatch.count(batch) < RecordBatch.count(written)
                        && BatchSubset.isSubset(batch, written)
                ? written
                : batch;
    }

    private void checkContiguous(TierContent content) throws TierException {
        long[] offset = {content.getStartOffset()};
        tree.forEachObject(tree.extents(content), content.getStartOffset(), object -> {
            boolean continues =
                    object.getBaseOffset() <= offset[0] && store.keys().contains(object.getKey());
            offset[0] = continues ? object.getEndOffset() : offset[0];
            return continues;
        });
        if (offset[0] != content.getEndOffset()) {
            violated("every tiered offset is readable", "offset " + offset[0] + " of " + content);
        }
    }

    private void checkDisks(PartitionKey key, TierRecord row) {
        PartitionImage partition = Objects.requireNonNull(stage.quorum().image().partition(key));
        boolean mayBeVoid = MirrorLinks.truncations(stage.quorum().image()).containsKey(key);
        for (int replica : partition.isr()) {
            PartitionLog log = stage.machines().get(replica).disk().log(key);
            if (log != null
                    && !mayBeVoid
                    && log.logStartOffset() > Math.max(row.getContent().getEndOffset(), row.getLooseEndOffset())) {
                violated(
                        "only uploaded records leave a disk",
                        "broker " + replica + " starts at " + log.logStartOffset() + " under " + row);
            }
        }
    }

    /** Whether a batch that a reader got is the uploaded one, if one was uploaded at its offset. */
    public boolean agrees(PartitionKey key, ByteBuffer batch) {
        check();
        ByteBuffer known = uploaded.getOrDefault(key, new TreeMap<>()).get(RecordBatch.baseOffset(batch));
        return known == null || known.equals(batch);
    }

    /** The objects that no row needs, apart from the uploads that a later commit would release. */
    public List<String> garbage() {
        ClusterImage image = stage.quorum().image();
        SortedSet<String> left = new TreeSet<>(store.keys());
        left.removeAll(List.of(Heartbeat.key(Tiers.id(image)), Heartbeat.sharedKey(Tiers.id(image))));
        image.rows(Tiers.TABLE).forEach((key, row) -> {
            if (image.partition(key) != null) {
                String prefix = TierKey.prefix(Tiers.id(image), key);
                left.removeAll(reachedBy(withRest(row.getContent())));
                if (!row.getContent().getRootKey().isEmpty()) {
                    left.remove(new Head(store, prefix).key());
                }
                left.removeIf(name -> {
                    TierKey object = TierKey.parse(name);
                    return object != null && object.prefix().equals(prefix) && object.version() > row.getVersion();
                });
            }
        });
        return List.copyOf(left);
    }

    private TierContent withRest(TierContent content) {
        return content.toBuilder()
                .setEndOffset(fullEndOffsets.getOrDefault(content.getRootKey(), content.getEndOffset()))
                .build();
    }

    private Set<String> reachedBy(TierContent content) {
        Set<String> keys = new TreeSet<>();
        if (!content.getRootKey().isEmpty()) {
            keys.add(content.getRootKey());
        }
        try {
            tree.extents(content).forEach(extent -> keys.add(extent.getKey()));
            tree.forEachObject(tree.extents(content), content.getStartOffset(), object -> {
                keys.add(object.getKey());
                return true;
            });
        } catch (TierException unreadable) {
            violated("a listed object is never deleted", unreadable.getMessage());
        }
        return keys;
    }

    private void violated(String invariant, Object detail) {
        stage.world().violated(invariant, detail.toString().replace('\n', ' '));
    }
}
