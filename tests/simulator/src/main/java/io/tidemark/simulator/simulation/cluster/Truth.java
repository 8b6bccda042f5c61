// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.engine.log.EpochStart;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.memory.MemoryLog;
import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The committed history of one partition: every batch below the highest high watermark that any leader had. Only a recorded
 * unclean election removes batches from it.
 */
public final class Truth {
    /** In place of a next sequence that a loss or an unseen deletion has made unknown. */
    private static final int ANY_SEQUENCE = -1;

    private final List<BatchHeader> batches = new ArrayList<>();
    private final Map<Long, Integer> nextSequences = new HashMap<>();
    /** Batches that were committed until an unclean election lost them. */
    private final Set<BatchHeader> lost = new HashSet<>();

    /** The end of the offsets that each unclean election lost, by the first of them. */
    private final TreeMap<Long, Long> lostRanges = new TreeMap<>();

    /** The batches that the winner of the last unclean election had above the committed offset. */
    private final Set<BatchHeader> inherited = new HashSet<>();

    /** The committed offset that each unclean election left, by its leader epoch. */
    private final TreeMap<Integer, Long> keptByUncleanEpoch = new TreeMap<>();

    /** The leader epochs of all unclean elections, including those that the next one overtook before their winner led. */
    private final TreeSet<Integer> uncleanEpochs = new TreeSet<>();

    private final OriginalBatches originals = new OriginalBatches();
    private final IdentityHashMap<PartitionLog, ScannedLog> scannedLogs = new IdentityHashMap<>();
    private final BooleanSupplier epochsMayRepeat;
    /** The highest log start offset of each leader epoch's leader. */
    private final TreeMap<Integer, Long> logStarts = new TreeMap<>();

    private boolean wasTiered;
    private long highWatermark;
    private long unseenFrom;
    private long unseenTo;
    private int lossEpoch = -1;
    private long losses;
    private long latestAnswered = -1;
    private long uncleanStartOffset;
    private long sparedEndOffset = Long.MAX_VALUE;

    /** The highest latest offset that any client had received, and the last unclean election at that time. */
    public record Floor(long offset, int lossEpoch) {}

    /** For a cluster that gives each producer epoch out once. */
    public Truth() {
        this(() -> false);
    }

    /** @param epochsMayRepeat whether a transaction coordinator has lost state, and so may give an epoch to a second producer */
    public Truth(BooleanSupplier epochsMayRepeat) {
        this.epochsMayRepeat = epochsMayRepeat;
    }

    public ScannedLog scanned(PartitionLog log) {
        return scannedLogs.computeIfAbsent(log, unused -> new ScannedLog((MemoryLog) log, originals));
    }

    public OriginalBatches originals() {
        return originals;
    }

    public long highWatermark() {
        return highWatermark;
    }

    /** Visits the committed batches from an offset on, even deleted ones, and returns where they end. Invalid after a loss. */
    public long replay(long fromOffset, Consumer<ByteBuffer> visitor) {
        return replay(fromOffset, highWatermark, visitor);
    }

    /** The same, for the batches that begin below an offset. */
    public long replay(long fromOffset, long endOffset, Consumer<ByteBuffer> visitor) {
        long offset = fromOffset;
        while (offset < Math.min(endOffset, highWatermark)) {
            // A batch that was deleted unseen is no newer than the next one that was seen.
            int index = indexOf(batches, offset);
            ByteBuffer batch = originals
                    .appended()
                    .at(offset, index < batches.size() ? batches.get(index).leaderEpoch() : Integer.MAX_VALUE);
            visitor.accept(batch.duplicate());
            offset = RecordBatch.endOffset(batch);
        }
        return offset;
    }

    /** The leader epoch of the last committed batch; -1 if none is known to end at the high watermark. */
    public int lastEpoch() {
        BatchHeader last = batches.isEmpty() ? null : batches.get(batches.size() - 1);
        return last == null || last.endOffset() != highWatermark ? -1 : last.leaderEpoch();
    }

    /** Leader epoch of the last unclean election that is accounted for; -1 when there was none. */
    public int lossEpoch() {
        return lossEpoch;
    }

    public long losses() {
        return losses;
    }

    /** The highest end of all losses, if an unclean election has discarded a committed batch at this offset; otherwise 0. */
    public long lostEndOffset(long offset) {
        boolean wasLost = lostRanges.headMap(offset, true).values().stream().anyMatch(end -> offset < end);
        return wasLost ? lostRanges.values().stream().reduce(0L, Math::max) : 0;
    }

    /**
     * Whether a batch's transaction had a committed abort marker, which an unclean election has lost. A marker that raised the
     * producer epoch does not count, because the producer's next transaction then aborts the batch again.
     */
    public boolean lostAbortOf(ByteBuffer batch) {
        long offset = RecordBatch.baseOffset(batch);
        return originals
                .appended()
                .all()
                .filter(each -> RecordBatch.isControl(each) && lost.contains(BatchHeader.of(each)))
                .filter(marker -> RecordBatch.leaderEpoch(marker) >= RecordBatch.leaderEpoch(batch))
                .map(ClosedTransaction::of)
                .anyMatch(closed -> !closed.marker().isCommit()
                        && closed.marker().producerId() == RecordBatch.producerId(batch)
                        && closed.marker().producerEpoch() == RecordBatch.producerEpoch(batch)
                        && closed.hasRecords()
                        && closed.firstOffset() <= offset
                        && offset < closed.markerOffset());
    }

    public void electedUncleanly(int leaderEpoch) {
        uncleanEpochs.add(leaderEpoch);
    }

    /** Whether an epoch continues the log of an unclean winner that was never compared with the committed records. */
    private boolean isUncompared(int leaderEpoch) {
        Integer election = uncleanEpochs.floor(leaderEpoch);
        return election != null && election < lossEpoch && !keptByUncleanEpoch.containsKey(election);
    }

    public void lossSettled(int uncleanEpoch) {
        if (uncleanEpoch > lossEpoch) {
            lossEpoch = uncleanEpoch;
            keptByUncleanEpoch.put(uncleanEpoch, highWatermark);
        }
    }

    /**
     * The winner of an unclean election cannot be compared below its log start. Leader epochs never fall along a log, so it
     * has not kept the committed batches there whose epoch is later than that of its first batch. Those that an earlier
     * election lost do not count again.
     */
    public void lostBelowLogStart(PartitionLog log, int uncleanEpoch) {
        long start = log.logStartOffset();
        if (start < log.logEndOffset()) {
            int firstEpoch = epochBelow(log, start + 1);
            batches.stream()
                    .filter(batch -> batch.baseOffset() < start && batch.leaderEpoch() > firstEpoch)
                    .filter(batch -> keptByUncleanEpoch.tailMap(batch.leaderEpoch(), false).values().stream()
                            .allMatch(kept -> batch.baseOffset() < kept))
                    .findFirst()
                    .ifPresent(batch -> {
                        keptByUncleanEpoch.merge(uncleanEpoch, batch.baseOffset(), Math::min);
                        forgetSequences(batch.baseOffset(), start);
                    });
        } else {
            // No record shows which history its producer state comes from.
            forgetSequences(0, start);
        }
    }

    public void onLogStart(int leaderEpoch, long offset) {
        logStarts.merge(leaderEpoch, offset, Math::max);
    }

    /** The offset below which a leader of this or a later epoch has deleted its records, whether or not its followers did. */
    public long deletedEndOffset(int leaderEpoch) {
        return logStarts.tailMap(leaderEpoch).values().stream().reduce(0L, Math::max);
    }

    public void onTiered() {
        wasTiered = true;
    }

    /** Whether the partition has ever had a tier, under which each replica trims its disk on its own. */
    public boolean wasTiered() {
        return wasTiered;
    }

    /** The first offset that was written after the last unclean election; 0 if there was none. */
    public long uncleanStartOffset() {
        return uncleanStartOffset;
    }

    /**
     * The offset below which no unclean election has discarded records committed in a leader epoch. It is 0 until the
     * winner of the last such election leads, because only its log shows which records were lost.
     */
    public long keptEndOffset(int lastUncleanEpoch, int leaderEpoch) {
        long kept = lastUncleanEpoch > lossEpoch || isUncompared(leaderEpoch) ? 0 : Long.MAX_VALUE;
        for (long offset : keptByUncleanEpoch.tailMap(leaderEpoch, false).values()) {
            kept = Math.min(kept, offset);
        }
        return kept;
    }

    /**
     * The part of {@link #keptEndOffset} that the leader of one epoch must hold. Nothing is known of an unclean winner that the
     * next election overtook, which may lack records that its successor has.
     */
    public long heldEndOffset(int lastUncleanEpoch, int recordEpoch, int leaderEpoch) {
        return leaderEpoch > recordEpoch && isUncompared(leaderEpoch)
                ? 0
                : keptEndOffset(lastUncleanEpoch, recordEpoch);
    }

    /** A disk lost the records from an offset on, beyond the guarantee. */
    public void lostSilently(long fromOffset) {
        sparedEndOffset = Math.min(sparedEndOffset, fromOffset);
    }

    /** The offset below which no disk has lost records beyond the guarantee; {@link Long#MAX_VALUE} if none has lost any. */
    public long sparedEndOffset() {
        return sparedEndOffset;
    }

    /** The leader epoch of a log's last record below an offset; -1 if it has none. */
    public static int epochBelow(PartitionLog log, long offset) {
        int leaderEpoch = -1;
        for (EpochStart start : log.epochs()) {
            leaderEpoch = start.startOffset() < offset ? start.leaderEpoch() : leaderEpoch;
        }
        return leaderEpoch;
    }

    /**
     * The offset up to which a reopened log must match the committed records. A leader that is deposed by an unclean
     * election may continue to commit on its own. A log that ends in an earlier epoch than such an election therefore
     * shares only the records that the election kept.
     */
    public long sharedEndOffset(PartitionLog log) {
        List<BatchHeader> held = scanned(log).headers();
        if (held.isEmpty()) {
            return Long.MAX_VALUE;
        }
        int lastEpoch = held.get(held.size() - 1).leaderEpoch();
        if (isUncompared(lastEpoch)) {
            return 0;
        }
        Map.Entry<Integer, Long> election = keptByUncleanEpoch.higherEntry(lastEpoch);
        return election == null ? Long.MAX_VALUE : election.getValue();
    }

    public Floor floor() {
        return new Floor(latestAnswered, lossEpoch);
    }

    public void answeredLatest(long offset) {
        latestAnswered = Math.max(latestAnswered, offset);
    }

    /** Describes how the log differs from the committed batches within the range; null if it matches. */
    public @Nullable String difference(PartitionLog log, long from, long to) {
        long start = Math.max(from, log.logStartOffset());
        long end = Math.min(to, highWatermark);
        if (start >= end) {
            return null;
        }
        if (log.logEndOffset() < end) {
            return "log ends at " + log.logEndOffset() + " below " + end;
        }
        List<BatchHeader> held = scanned(log).headers();
        int index = indexOf(batches, start);
        for (int i = indexOf(held, start); i < held.size(); i++) {
            BatchHeader batch = held.get(i);
            if (batch.baseOffset() >= end || isUnseen(batch.baseOffset(), batch.endOffset())) {
                continue;
            }
            if (index >= batches.size() || !batches.get(index).equals(batch)) {
                return "at offset " + batch.baseOffset() + " epoch " + batch.leaderEpoch() + " differs from committed "
                        + (index < batches.size() ? batches.get(index) : "nothing");
            }
            index++;
        }
        return null;
    }

    private boolean isUnseen(long baseOffset, long endOffset) {
        return baseOffset >= unseenFrom && endOffset <= unseenTo;
    }

    /** Adds the batches that a leader committed. Returns a violation found in them, or null. */
    public @Nullable String extend(PartitionLog log, long to) {
        String[] fault = {null};
        long from = highWatermark;
        if (log.logStartOffset() > from) {
            // These batches were committed and deleted within one step, so they were never observed.
            unseenFrom = from;
            unseenTo = Math.min(to, log.logStartOffset());
            forgetSequences(unseenFrom, unseenTo);
        }
        scan(log, from, batch -> {
            long base = RecordBatch.baseOffset(batch);
            if (base < from || RecordBatch.endOffset(batch) > to) {
                return;
            }
            if (base != highWatermark && log.logStartOffset() < base) {
                fault[0] = "I17 offsets are dense: " + base + " follows " + highWatermark;
            }
            batches.add(BatchHeader.of(batch));
            highWatermark = RecordBatch.endOffset(batch);
            String sequence = sequenceFault(batch);
            if (sequence != null) {
                fault[0] = sequence;
            }
        });
        highWatermark = Math.max(highWatermark, to);
        return fault[0];
    }

    private @Nullable String sequenceFault(ByteBuffer batch) {
        long producerId = RecordBatch.producerId(batch);
        if (producerId < 0 || RecordBatch.isControl(batch)) {
            return null;
        }
        long producer = producerOf(batch);
        int first = RecordBatch.baseSequence(batch);
        Integer expected = nextSequences.put(producer, first + RecordBatch.lastOffsetDelta(batch) + 1);
        int wanted = expected == null ? 0 : expected;
        boolean isNewProducer = first == 0 && RecordBatch.isTransactional(batch) && epochsMayRepeat.getAsBoolean();
        return wanted == first || isNewProducer || wanted == ANY_SEQUENCE
                ? null
                : "I15 sequences are contiguous: producer " + producerId + " epoch " + RecordBatch.producerEpoch(batch)
                        + " has sequence " + first + " at offset " + RecordBatch.baseOffset(batch) + " instead of "
                        + wanted;
    }

    private static long producerOf(ByteBuffer batch) {
        return RecordBatch.producerId(batch) << 16 | RecordBatch.producerEpoch(batch);
    }

    /** The producers that wrote in a range of offsets may continue at any sequence, once. */
    private void forgetSequences(long fromOffset, long toOffset) {
        originals
                .appended()
                .all()
                .filter(batch -> RecordBatch.endOffset(batch) > fromOffset && RecordBatch.baseOffset(batch) < toOffset)
                .forEach(batch -> nextSequences.put(producerOf(batch), ANY_SEQUENCE));
    }

    /** Discards the committed batches that the winner of an unclean election does not have. */
    public void cutTo(PartitionLog log, int uncleanEpoch) {
        List<BatchHeader> kept = new ArrayList<>();
        int[] index = {indexOf(batches, log.logStartOffset())};
        kept.addAll(batches.subList(0, Math.min(index[0], batches.size())));
        boolean[] same = {true};
        scan(log, log.logStartOffset(), batch -> {
            same[0] = same[0]
                    && index[0] < batches.size()
                    && batches.get(index[0]).equals(BatchHeader.of(batch));
            if (same[0]) {
                kept.add(batches.get(index[0]++));
            }
        });
        if (kept.size() < batches.size()) {
            lostRanges.merge(batches.get(kept.size()).baseOffset(), highWatermark, Math::max);
        }
        lost.addAll(batches.subList(kept.size(), batches.size()));
        batches.clear();
        batches.addAll(kept);
        highWatermark = batches.isEmpty()
                ? Math.min(highWatermark, log.logStartOffset())
                : batches.get(batches.size() - 1).endOffset();
        // The offsets of the lost batches will be reused.
        unseenTo = Math.min(unseenTo, highWatermark);
        // The new leader may also lack the producer state below its log start.
        forgetSequences(log.logStartOffset() > 0 ? 0 : highWatermark, Long.MAX_VALUE);
        latestAnswered = -1;
        lossSettled(uncleanEpoch);
        losses++;
    }

    /**
     * Adopts the batches that the winner of an unclean election restores after an earlier such election lost them. They
     * count as committed again even above the winner's high watermark: another replica's high watermark may still cover
     * them, and no replica joins the ISR without them.
     */
    public @Nullable String adopt(PartitionLog log, long leaderHighWatermark) {
        uncleanStartOffset = log.logEndOffset();
        inherited.clear();
        long[] end = {leaderHighWatermark};
        scan(log, highWatermark, batch -> {
            inherited.add(BatchHeader.of(batch));
            if (lost.contains(BatchHeader.of(batch))) {
                end[0] = Math.max(end[0], RecordBatch.endOffset(batch));
            }
        });
        if (end[0] <= highWatermark) {
            return null;
        }
        forgetSequences(highWatermark, Long.MAX_VALUE);
        losses++;
        return extend(log, end[0]);
    }

    /** Notes what a leader has committed on another lineage, for {@link #adopt} to restore if that lineage wins. */
    public void setAside(PartitionLog log, long from, long to) {
        scan(log, from, batch -> {
            long endOffset = RecordBatch.endOffset(batch);
            if (endOffset <= to && !holds(RecordBatch.baseOffset(batch), endOffset, RecordBatch.crc(batch))) {
                lost.add(BatchHeader.of(batch));
            }
        });
    }

    /** As {@link #extend}, for a leader that an unclean election has deposed. Its commits count only for batches that the winner had. */
    public @Nullable String extendByDeposed(PartitionLog log, long to) {
        long[] end = {highWatermark};
        scan(log, highWatermark, batch -> {
            if (RecordBatch.baseOffset(batch) == end[0]
                    && RecordBatch.endOffset(batch) <= to
                    && inherited.contains(BatchHeader.of(batch))) {
                end[0] = RecordBatch.endOffset(batch);
            }
        });
        return end[0] > highWatermark ? extend(log, end[0]) : null;
    }

    /** Whether the batch at the offset was committed as it is, or was appended there and deleted before it was seen. */
    public boolean holds(long baseOffset, long endOffset, int crc) {
        if (isUnseen(baseOffset, endOffset)) {
            return originals.appended().has(baseOffset, endOffset, crc);
        }
        int index = indexOf(batches, baseOffset);
        if (index >= batches.size()) {
            return false;
        }
        BatchHeader committed = batches.get(index);
        return committed.baseOffset() == baseOffset && committed.endOffset() == endOffset && committed.crc() == crc;
    }

    /** Index of the batch that holds the offset or is the first after it. */
    private static int indexOf(List<BatchHeader> batches, long offset) {
        int low = 0;
        int high = batches.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (batches.get(middle).endOffset() <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private void scan(PartitionLog log, long from, PartitionLog.BatchVisitor visitor) {
        try {
            originals.scan(log, from, visitor);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
