// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.client.Header;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys of one partition whose latest record is selected, and their earlier values. It takes the log twice, so that it holds
 * only those keys, and only those of one {@link Shard}. Pure.
 */
final class KeyHistory {
    private static final int ENTRY_BYTES = 300;
    private static final int HEADER_BYTES = 100;

    private final Selection selection;
    private final Shard shard;
    private final long bytesMax;
    private final Map<ByteBuffer, Key> keys = new LinkedHashMap<>();

    /** By key, the reverts whose work stands. What they have undone is no earlier value. */
    private final Map<ByteBuffer, List<RevertMark>> reverts = new HashMap<>();

    private long bytes;
    private boolean isFull;
    private long endOffset;
    private long expiryEndOffset;
    private long holeEndOffset;
    private long lastBadOffset = -1;

    /** The keys whose hash ends in these bits. */
    record Shard(int bits, int remainder) {
        static final Shard ALL = new Shard(0, 0);

        boolean has(ByteBuffer key) {
            return (Integer.reverse(key.hashCode() * 0x9E3779B9) & ((1 << bits) - 1)) == remainder;
        }

        List<Shard> halves() {
            return List.of(new Shard(bits + 1, remainder), new Shard(bits + 1, remainder | 1 << bits));
        }
    }

    /** What a record holds for its key. Compared by identity. */
    static final class Value {
        static final Value TOMBSTONE = new Value();

        final byte @Nullable [] bytes;
        final List<Header> headers;
        final long offset;
        final RevertMark.Origin origin;

        Value(LogBatch batch, RecordView record) {
            this.bytes = record.valueCopy();
            this.offset = record.offset();
            this.headers = LogBatch.headersOf(record);
            this.origin = RevertMark.Origin.of(batch, record);
        }

        private Value() {
            this.bytes = null;
            this.offset = -1;
            this.headers = List.of();
            this.origin = RevertMark.Origin.NONE;
        }
    }

    private static final class Key {
        long lastBadOffset;

        /** The first selected record that the log has after the earlier value; -1 if it has none. */
        long firstBadOffset = -1;

        int firstBadEpoch;

        /** Compaction has removed nothing from here to the last bad record. */
        long intactFromOffset;

        long earlierOffset = -1;

        /** The producer of the earlier value, if only that kept it out of the selection. */
        @Nullable
        Long suspect;

        Value earlier = Value.TOMBSTONE;
        long valueBytes;
        boolean isUnknown;

        /** Of the latest record, unless that is selected. */
        RevertMark mark = RevertMark.NONE;

        boolean isRevert() {
            return mark.isPresent();
        }
    }

    KeyHistory(Selection selection, Shard shard, long bytesMax) {
        this.selection = selection;
        this.shard = shard;
        this.bytesMax = bytesMax;
    }

    /** If so, the results are void, and the shard must be split. */
    boolean isFull() {
        isFull |= bytes > bytesMax && Math.max(keys.size(), reverts.size()) > 1;
        return isFull;
    }

    /** Step 1: a backup's batches from the selection on, if there is one, and then the log's. Returns whether to continue. */
    boolean findKeys(LogBatch batch, boolean isOfLog) {
        if (isOfLog) {
            endOffset = batch.endOffset();
            expiryEndOffset =
                    CompactedBatches.hasExpiredTombstones(batch.bytes()) && batch.arrivalMs() >= selection.fromMs()
                            ? endOffset
                            : expiryEndOffset;
        }
        for (RecordView record : batch.records()) {
            ByteBuffer name = record.key();
            Key key = name == null ? null : keys.get(name);
            if (name == null || !shard.has(name) || (key != null && key.lastBadOffset > record.offset())) {
                continue;
            }
            RevertMark mark = RevertMark.of(batch, record);
            boolean isBad = isSelected(batch, record, mark);
            // To select only a revert's own record is to take that revert back.
            if (mark.isPresent() && (!isBad || selection.selects(mark.origin()))) {
                reverts.computeIfAbsent(copyOfKey(record), unused -> new ArrayList<>())
                        .add(mark);
                bytes += ENTRY_BYTES + name.remaining();
            }
            // A revert that preceded the selection is not this one's to finish.
            if (isBad
                    || (isOfLog && mark.readEndOffset() < record.offset() && batch.arrivalMs() >= selection.fromMs())) {
                if (key == null) {
                    key = new Key();
                    keys.put(copyOfKey(record), key);
                    bytes += ENTRY_BYTES + name.remaining();
                }
                key.mark = isBad ? RevertMark.NONE : mark;
                key.lastBadOffset = record.offset();
                key.intactFromOffset = record.offset();
                lastBadOffset = Math.max(lastBadOffset, record.offset());
            } else if (keys.remove(name) != null) {
                bytes -= ENTRY_BYTES + name.remaining();
            }
        }
        return !isFull();
    }

    /** Where step 1 has ended in the log. */
    long endOffset() {
        return endOffset;
    }

    /** The offsets that the later steps need. */
    long neededEndOffset() {
        return keys.isEmpty() ? 0 : lastBadOffset + 1;
    }

    /** Step 2: the log from its start. */
    boolean findValues(LogBatch batch) {
        holeEndOffset = batch.mayBeCompacted() ? batch.endOffset() : holeEndOffset;
        forEachEarlier(batch, (key, record) -> {
            if (isBad(batch, record, key) || record.offset() == key.lastBadOffset) {
                if (key.firstBadOffset < 0) {
                    key.firstBadOffset = record.offset();
                    key.firstBadEpoch = RecordBatch.leaderEpoch(batch.bytes());
                }
                key.intactFromOffset = Math.min(holeEndOffset, key.lastBadOffset);
            } else {
                key.firstBadOffset = -1;
                remember(key, batch, record);
            }
        });
        return !isFull();
    }

    /**
     * Step 3: marks the keys whose earlier value may have been in a hole. Only a log without holes shows that a key had none.
     * A value before a hole is the last one if no pass has reached the bad record. A leader knows that only of a record that it has
     * appended itself, because any other may have come with the holes of another replica or cluster.
     *
     * @param compactingEndOffset as of a moment after step 2
     */
    void judge(long logStartOffset, long compactingEndOffset, int leaderEpoch) {
        keys.values().removeIf(key -> key.lastBadOffset < logStartOffset);
        for (Key key : keys.values()) {
            long neededOffset =
                    key.isRevert() ? Math.max(key.mark.readEndOffset(), key.earlierOffset + 1) : key.earlierOffset + 1;
            boolean isUnreached = key.firstBadEpoch == leaderEpoch
                    && key.firstBadOffset >= compactingEndOffset
                    && key.intactFromOffset <= compactingEndOffset;
            key.isUnknown = key.firstBadOffset < 0
                    || (key.intactFromOffset > neededOffset && !(neededOffset > 0 && isUnreached));
        }
    }

    /** Step 4: a backup from its start. */
    boolean findLostValues(LogBatch batch, long logStartOffset) {
        forEachEarlier(batch, (key, record) -> {
            if (key.isUnknown
                    && record.offset() > key.earlierOffset
                    && record.offset() >= logStartOffset
                    && record.offset() < key.lastBadOffset
                    && !isBad(batch, record, key)) {
                remember(key, batch, record);
            }
        });
        return !isFull();
    }

    /** Step 5: the backup has had every value that a selected record replaced below this offset. */
    void trust(long backupEndOffset) {
        for (Key key : keys.values()) {
            // A key that has left the log may have been deleted again since the backup.
            long neededOffset =
                    key.firstBadOffset < 0 ? Math.max(key.intactFromOffset, expiryEndOffset) : key.intactFromOffset;
            key.isUnknown &= neededOffset > backupEndOffset;
        }
        expiryEndOffset = expiryEndOffset > backupEndOffset ? expiryEndOffset : 0;
    }

    /** Whether selected tombstones may have expired, so that nothing shows their keys. */
    boolean mayLackKeys() {
        return expiryEndOffset > 0;
    }

    /** The keys whose earlier value is not established. */
    List<ByteBuffer> unknownKeys() {
        return keys.entrySet().stream()
                .filter(entry -> entry.getValue().isUnknown)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether the key's latest record is a revert's, which is more likely to be right than a tombstone. */
    boolean isReverted(ByteBuffer key) {
        return Objects.requireNonNull(keys.get(key)).isRevert();
    }

    /** What to write for each of the other keys. */
    Map<ByteBuffer, Value> values() {
        Map<ByteBuffer, Value> values = new LinkedHashMap<>();
        keys.forEach((name, key) -> {
            if (!key.isUnknown && (!key.isRevert() || key.earlierOffset >= key.mark.readEndOffset())) {
                values.put(name, key.earlier);
            }
        });
        return values;
    }

    /** The other producers that wrote any of those values within the selection's times or offsets. */
    Stream<Long> suspects() {
        return keys.values().stream().filter(key -> !key.isUnknown).flatMap(key -> Stream.ofNullable(key.suspect));
    }

    /** A revert's record also counts as the write that it repeats. */
    private boolean isSelected(LogBatch batch, RecordView record, RevertMark mark) {
        return (selection.selects(batch) && selection.hasOffset(record.offset())) || selection.selects(mark.origin());
    }

    /** Whether it is selected, a revert has undone it, or it is a revert's that has overwritten a value unread. */
    private boolean isBad(LogBatch batch, RecordView record, Key key) {
        RevertMark mark = RevertMark.of(batch, record);
        return isSelected(batch, record, mark)
                || mark.readEndOffset() <= key.earlierOffset
                || reverts.getOrDefault(record.key(), List.of()).stream()
                        .anyMatch(each -> each.undoes(record.offset()));
    }

    private static ByteBuffer copyOfKey(RecordView record) {
        return ByteBuffer.wrap(Objects.requireNonNull(record.keyCopy()));
    }

    private void forEachEarlier(LogBatch batch, BiConsumer<Key, RecordView> action) {
        for (RecordView record : batch.records()) {
            Key key = keys.get(record.key());
            if (key != null && record.offset() <= key.lastBadOffset) {
                action.accept(key, record);
            }
        }
    }

    private void remember(Key key, LogBatch batch, RecordView record) {
        long size = record.fieldBytes() + (long) HEADER_BYTES * record.headerCount();
        bytes += size - key.valueBytes;
        key.valueBytes = size;
        key.earlier = new Value(batch, record);
        key.earlierOffset = record.offset();
        key.suspect = selection.hasTime(batch) && selection.hasOffset(record.offset()) ? batch.producerId() : null;
    }
}
