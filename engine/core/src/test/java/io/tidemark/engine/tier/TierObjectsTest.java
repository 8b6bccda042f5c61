// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.log.HeapSlice;
import io.tidemark.engine.log.TimestampedOffset;
import io.tidemark.engine.replication.EpochHistory;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.Compression;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import io.tidemark.record.StampedBatch;
import io.tidemark.record.TransactionMarker;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TierChange;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExtent;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TierRoot;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Roots, pages and data objects, written and read over a store in memory. */
class TierObjectsTest {
    private static final PartitionKey KEY = new PartitionKey(new UUID(1, 2), 3);
    private static final String PREFIX = TierKey.prefix("ours", KEY);
    private static final MergePolicy MERGES = new MergePolicy(1 << 20, Long.MAX_VALUE);

    private final NavigableMap<String, byte[]> objects = new TreeMap<>();
    private final TierStore store = new MapStore();
    private final TierTree tree = new TierTree(store);
    private final Garbage garbage = new Garbage(store, tree, "ours", new Deletions(), RootOrigins.UNKNOWN);
    private TierRecord row =
            Tiers.row(Map.of(), KEY).toBuilder().setClosed(false).build();
    private final Set<String> held = new HashSet<>();
    private long keys;
    private int refusals;

    @Test
    void aRangeIsReadAcrossBlocksAndObjectsUpToItsLimit() throws TierException {
        commit(4);

        assertThat(tree.batches(row.getContent(), 2, 10, 1 << 20))
                .containsExactly(batchAt(2), batchAt(4), batchAt(6), batchAt(8));
        assertThat(tree.batches(row.getContent(), 2, 10, 1)).containsExactly(batchAt(2));
    }

    @Test
    void everyOffsetAndTimeIsFoundThroughPages() throws TierException {
        commit(RootWriter.PAGE_OBJECTS);
        commit(RootWriter.PAGE_OBJECTS + 5);
        long endOffset = row.getContent().getEndOffset();
        TierTimes times = new TierTimes(tree, tree::block, row.getContent());

        assertThat(tree.extents(row.getContent()))
                .hasSize(7)
                .filteredOn(TierTree::isPage)
                .hasSize(2);
        for (long offset = 0; offset < endOffset; offset += 97) {
            assertThat(RecordBatch.baseOffset(batchAt(offset).batch())).isEqualTo(offset - offset % 2);
            assertThat(ArrivalStamp.timeMs(batchAt(offset).stamp())).isEqualTo(5_000 + offset - offset % 2);
            assertThat(times.firstAtOrAfter(offset)).isEqualTo(new TimestampedOffset(offset, offset));
        }
        assertThat(times.largest(-1)).isEqualTo(new TimestampedOffset(endOffset - 1, endOffset - 1));
        assertThat(times.largest(endOffset)).isNull();
    }

    @Test
    void aFailbackCanEndTheTierInsideAPageAnObjectAndABatch() throws TierException {
        commit(RootWriter.PAGE_OBJECTS + 5);
        row = row.toBuilder().setContent(Tiers.below(row.getContent(), 41)).build();

        commit(1);

        ByteBuffer cut = batchAt(40).batch();
        assertThat(Crc.matches(cut)).isTrue();
        assertThat(RecordBatch.endOffset(cut)).isEqualTo(41);
        assertThat(BatchRecords.of(cut)).extracting(RecordView::offset).containsExactly(40L);
        assertThat(RecordBatch.baseOffset(batchAt(41).batch())).isEqualTo(41);
        assertThat(row.getContent().getSizeBytes()).isEqualTo(23L * batch(0).remaining());
        garbage.collect(row);
        assertThat(objects).hasSize(13);
    }

    @Test
    void everyChangedByteIsReportedWithItsKey() throws TierException {
        commit(1);

        objects.forEach((key, bytes) -> {
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] ^= 0x40;
                assertThatThrownBy(() -> List.of(batchAt(0), batchAt(2)))
                        .isInstanceOf(TierException.class)
                        .hasMessageContaining(key + " is corrupt");
                bytes[i] ^= 0x40;
            }
        });
    }

    @Test
    void garbageIsWhatNoRootUpToTheRowsVersionNeeds() throws TierException {
        commit(3);
        row = row.toBuilder().setContent(Tiers.from(row.getContent(), 5)).build();
        commit(1);
        TierRecord aged = row;
        commit(1);
        objects.put(PREFIX + "notes.txt", new byte[1]);

        garbage.collect(aged);

        assertThat(objects.keySet()).hasSize(7).contains(aged.getContent().getRootKey(), PREFIX + "notes.txt");
        assertThat(RecordBatch.baseOffset(batchAt(5).batch())).isEqualTo(4);
        assertThat(RecordBatch.baseOffset(batchAt(19).batch())).isEqualTo(18);
    }

    @Test
    void nothingIsDeletedWithoutTheRootOrUnderAnotherOwner() throws TierException {
        commit(1);
        TierRecord first = row;
        commit(1);
        objects.remove(first.getContent().getRootKey());
        assertThatThrownBy(() -> garbage.collect(first)).hasMessageContaining("is missing");

        objects.put(Owner.key(PREFIX), "theirs".getBytes(StandardCharsets.UTF_8));
        assertThat(garbage.purge(row)).isFalse();
        assertThat(objects).hasSize(4);

        TierRecord adopted = row.toBuilder()
                .addAdoptedPrefixes(PREFIX)
                .setAdoptedEndOffset(4)
                .build();
        new Garbage(store, tree, "third", new Deletions(), RootOrigins.UNKNOWN).purge(adopted);
        assertThat(objects).hasSize(4);
        new Garbage(store, tree, "theirs", new Deletions(), RootOrigins.UNKNOWN).purge(adopted);
        assertThat(objects).hasSize(3);
    }

    @Test
    void aReturnedClusterKeepsEveryAdoptedObjectUntilItsHeartbeatIsRemoved() throws TierException {
        commit(1);
        String between = TierKey.prefix("between", KEY);
        Heartbeat last = new Heartbeat("0".repeat(19) + "-" + "0".repeat(16), 1, 5_000, 5_000);
        Heartbeat later = new Heartbeat(last.name(), 2, 5_000, 5_000);
        write(Heartbeat.key("ours"), last);
        write(Heartbeat.key("between"), later);
        List.of(PREFIX, between).forEach(prefix -> write(Owner.key(prefix), new Owner("theirs", last.toString())));
        TierRecord adopted = row.toBuilder()
                .addAllAdoptedPrefixes(List.of(PREFIX, between))
                .setAdoptedEndOffset(4)
                .build();
        Garbage theirs = new Garbage(store, tree, "theirs", new Deletions(), RootOrigins.UNKNOWN);

        assertThat(theirs.purge(adopted)).isTrue();
        assertThat(theirs.hold(adopted)).contains("between/heartbeat");
        assertThat(objects.keySet()).anyMatch(key -> key.contains("/data-"));

        objects.remove(Heartbeat.key("between"));
        assertThat(theirs.purge(adopted)).isFalse();
        assertThat(objects.keySet()).noneMatch(key -> key.contains("/data-"));
    }

    @Test
    void anUnconfirmedTakeoverDeletesNothingAndSaysSoOnlyOnceAnObjectWaits() throws TierException {
        commit(1);
        Heartbeat last = new Heartbeat("0".repeat(19) + "-" + "0".repeat(16), 1, 5_000, 5_000);
        write(Heartbeat.key("ours"), last);
        write(Owner.key(PREFIX), new Owner("theirs", Owner.lastHeartbeat(last.toString(), false)));
        TierRecord adopted = row.toBuilder()
                .addAdoptedPrefixes(PREFIX)
                .setAdoptedEndOffset(4)
                .build();
        TierRecord trimmed = adopted.toBuilder().setContent(Tiers.emptyAt(4)).build();
        Garbage theirs = new Garbage(store, tree, "theirs", new Deletions(), RootOrigins.UNKNOWN);

        assertThat(theirs.hold(adopted)).isEmpty();
        assertThat(theirs.hold(trimmed)).contains("--old-cluster-stopped", "ours/heartbeat");
        theirs.collect(trimmed);
        assertThat(theirs.purge(trimmed)).isTrue();
        assertThat(objects.keySet()).anyMatch(key -> key.contains("/data-"));

        objects.remove(Heartbeat.key("ours"));
        assertThat(theirs.purge(trimmed)).isFalse();
        assertThat(objects.keySet()).noneMatch(key -> key.contains("/data-"));
    }

    @Test
    void aStoppedCopyOfTheLostClusterKeepsEveryAdoptedObjectUntilItsHoldIsRemoved() throws TierException {
        commit(1);
        Heartbeat last = new Heartbeat("0".repeat(19) + "-" + "0".repeat(16), 1, 5_000, 5_000);
        write(Heartbeat.key("ours"), last);
        write(Heartbeat.sharedKey("ours"), "a copy has run");
        write(Owner.key(PREFIX), new Owner("theirs", last.toString()));
        TierRecord adopted = row.toBuilder()
                .addAdoptedPrefixes(PREFIX)
                .setAdoptedEndOffset(4)
                .build();
        Garbage theirs = new Garbage(store, tree, "theirs", new Deletions(), RootOrigins.UNKNOWN);

        theirs.purge(adopted);
        assertThat(objects.keySet()).anyMatch(key -> key.contains("/data-"));
        assertThat(theirs.hold(adopted)).contains("ours/shared");

        objects.remove(Heartbeat.sharedKey("ours"));
        assertThat(theirs.purge(adopted)).isFalse();
        assertThat(objects.keySet()).noneMatch(key -> key.contains("/data-"));
    }

    @Test
    void passesGiveUpOnRefusalsAndStillReachEveryOtherObject() throws TierException {
        commit(2 * Deletions.FAILURES_MAX);
        held.addAll(List.copyOf(objects.keySet()).subList(0, Deletions.FAILURES_MAX + 10));

        assertThatThrownBy(() -> garbage.purge(row)).hasMessageContaining("201 unused");
        assertThat(refusals).isEqualTo(Deletions.FAILURES_MAX);
        assertThatThrownBy(() -> garbage.purge(row)).hasMessageContaining("110 unused");
        assertThat(objects.keySet()).isEqualTo(held);

        held.clear();
        garbage.purge(row);
        assertThat(objects).isEmpty();
    }

    private void write(String key, Object text) {
        objects.put(key, text.toString().getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aHeadThatArrivesLateIsReplacedBeforeItsRootIsDeleted() throws TierException {
        Head head = new Head(store, PREFIX);
        commit(1);
        TierContent first = row.getContent();
        commit(1);
        head.publish(first, null, List.of());

        garbage.collect(row);

        assertThat(head.read()).isEqualTo(row.getContent());
    }

    @Test
    void aHeadThatArrivesLateGetsItsRetractionsBackAndKeepsThoseThatTheClusterLacks() throws TierException {
        Head head = new Head(store, PREFIX);
        commit(1);
        Retraction lost = Retraction.newBuilder()
                .setId("lost")
                .setVersion(1)
                .addSpans(RetractedSpan.newBuilder().setEndOffset(2))
                .build();
        Retraction own = lost.toBuilder().setId("own").build();
        head.publish(row.getContent(), null, List.of(lost));

        assertThat(garbage.collect(row, row, List.of(own))).isEmpty();

        assertThat(head.retractions()).containsExactly(lost, own);
    }

    @Test
    void aHeadIsDoubtedOnlyForAnOldUploadThatItLacksOrForAMissingRoot() throws TierException {
        Head head = new Head(store, PREFIX);
        assertThat(head.doubt(1)).isEmpty();
        commit(1);
        TierContent first = row.getContent();
        assertThat(head.doubt(1)).contains("offsets 0 to 3");
        head.publish(first, null, List.of());
        commit(1);
        assertThat(head.doubt(0)).isEmpty();
        assertThat(head.doubt(1)).contains("offsets 4 to 7");

        head.publish(Tiers.below(row.getContent(), 6), null, List.of());
        assertThat(head.doubt(1)).as("after a failback").isEmpty();

        garbage.collect(row);
        head.publish(first, null, List.of());
        assertThat(head.doubt(0)).contains(first.getRootKey() + " is missing");
    }

    @Test
    void aNewerRootCountsOnlyIfItIsCompleteAndAsFarAsTheLogAgrees() throws TierException {
        commit(1);
        TierRecord stale = row;
        commit(2);
        String complete = row.getContent().getRootKey();
        commit(1);
        EpochHistory epochs = new EpochHistory();
        epochs.assign(0, 0);
        assertThat(newer(stale, epochs).getContent()).isEqualTo(row.getContent());

        objects.remove(objects.lowerKey(PREFIX + "page"));
        assertThat(newer(stale, epochs).getContent().getRootKey()).isEqualTo(complete);
        assertThat(newer(stale, epochs).getRecoveredVersion()).isEqualTo(3);

        epochs.assign(1, 10);
        assertThat(newer(stale, epochs).getContent().getEndOffset()).isEqualTo(10);
    }

    @Test
    void aMergeKeepsBatchesStampsAndMarkersAndLeavesACorruptObjectAlone() throws TierException {
        commit(3 + MergePolicy.OBJECTS_MIN);
        List<StampedBatch> before = new ArrayList<>();
        for (long offset = 12; offset < 44; offset += 2) {
            before.add(batchAt(offset));
        }
        String corrupt = tree.extents(row.getContent()).get(2).getKey();
        store.get(corrupt)[10] ^= 1;

        commit(1, MERGES);
        garbage.collect(row);

        assertThat(tree.extents(row.getContent()))
                .extracting(TierExtent::getEndOffset)
                .containsExactly(4L, 8L, 12L, 44L, 48L);
        assertThat(objects).hasSize(6).containsKey(corrupt);
        TierBlock merged = tree.block(tree.blocksFrom(row.getContent(), 12).get(0));
        assertThat(merged.batches()).isEqualTo(before);
        assertThat(merged.transactions())
                .extracting(ClosedTransaction::markerOffset)
                .containsExactly(15L, 23L, 31L, 39L, 47L);
        assertThat(merged.mayBeInTransaction()).isTrue();
    }

    @Test
    void aRowWhoseMergedObjectsAreBeingDeletedGivesWayToTheNewerRoot() throws TierException {
        commit(MergePolicy.OBJECTS_MIN);
        NewerRoots stale = new NewerRoots(row, new EpochHistory(), 0, 100);
        held.add(row.getContent().getRootKey());
        commit(1, MERGES);
        assertThat(stale.hasObjects(store, tree, PREFIX)).isTrue();

        assertThatThrownBy(() -> garbage.collect(row)).hasMessageContaining("legal hold");

        assertThat(stale.hasObjects(store, tree, PREFIX)).isFalse();
    }

    private TierChange newer(TierRecord known, EpochHistory epochs) throws TierException {
        return Objects.requireNonNull(
                        new NewerRoots(known, epochs, 6, 100).find(store, tree, PREFIX, tree.roots(PREFIX)))
                .build();
    }

    /** Each object has two blocks of one batch, whose two records have their offsets as timestamps. */
    private void commit(int objectCount) throws TierException {
        commit(objectCount, new MergePolicy(0, 0));
    }

    private void commit(int objectCount, MergePolicy merges) throws TierException {
        RootWriter root = new RootWriter(store, new IndexCache(0), PREFIX, row, () -> keys++);
        for (int i = 0; i < objectCount; i++) {
            ObjectWriter object = new ObjectWriter(root.endOffset());
            for (int block = 0; block < 2; block++) {
                long offset = object.endOffset();
                StampedBatch batch =
                        new StampedBatch(batch(offset), ArrivalStamp.of(5_000 + offset, ArrivalStamp.EXACT));
                object.add(
                        new HeapSlice(batch.batch().remaining(), offset + 2, List.of(batch)),
                        List.of(transactionAt(offset)),
                        offset == 20);
            }
            root.upload(object.finish(root.newKey(TierKey.Kind.DATA, object.endOffset())));
        }
        for (List<TierExtent> run = root.nextMerge(merges); !run.isEmpty(); run = root.nextMerge(merges)) {
            root.merge(run, 1 << 20);
        }
        TierContent content = root.finish(TierRoot.getDefaultInstance(), List.of(new EpochHistory.Start(0, 0)), 0);
        row = row.toBuilder()
                .setVersion(row.getVersion() + 1)
                .setContent(content)
                .build();
    }

    private static ClosedTransaction transactionAt(long offset) {
        long first = offset - offset % 8;
        return new ClosedTransaction(new TransactionMarker(7, (short) 0, first, first % 16 == 0, 1), first, first + 7);
    }

    static ByteBuffer batch(long offset) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.append(offset, null, new byte[8], List.of());
        builder.append(offset + 1, null, new byte[8], List.of());
        return builder.build(offset, 0);
    }

    private StampedBatch batchAt(long offset) throws TierException {
        return tree.block(tree.blocksFrom(row.getContent(), offset).get(0))
                .batches(offset, 1, Long.MAX_VALUE)
                .get(0);
    }

    private final class MapStore implements TierStore {
        @Override
        public void put(String key, byte[] content) {
            objects.put(key, content);
        }

        @Override
        public void replace(String key, byte[] content) {
            put(key, content);
        }

        @Override
        public byte[] get(String key) throws TierException {
            return Optional.ofNullable(objects.get(key)).orElseThrow(() -> TierException.missing(key));
        }

        @Override
        public byte[] get(String key, long position, int length) throws TierException {
            return Arrays.copyOfRange(get(key), (int) position, (int) position + length);
        }

        @Override
        public void list(String prefix, KeyVisitor visitor) throws TierException {
            for (String key : List.copyOf(
                    objects.subMap(prefix, prefix + Character.MAX_VALUE).keySet())) {
                visitor.accept(key);
            }
        }

        @Override
        public void delete(String key) throws TierException {
            if (held.contains(key)) {
                refusals++;
                throw TierException.unavailable(key + " is under a legal hold", null);
            }
            objects.remove(key);
        }

        @Override
        public boolean keepsVersions() {
            return false;
        }
    }
}
