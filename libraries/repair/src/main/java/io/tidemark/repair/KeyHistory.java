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
 * only those keys. A record that a retraction hides is no value. Pure.
 */
final class KeyHistory {
    private static final int ENTRY_BYTES = 300;
    private static final int HEADER_BYTES = 100;

    private final Selection selection;
    private final HiddenRecords hidden;
    private final SpanBuilder repetitions;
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
    private long firstVisibleMs = Long.MAX_VALUE;

    /** What a record holds for its key. Compared by identity. */
    static final class Value {
        static final Value TOMBSTONE = new Value(null, List.of(), -1, RevertMark.Origin.NONE);

        final byte @Nullable [] bytes;
        final List<Header> headers;
        final long offset;
        final RevertMark.Origin origin;

        Value(LogBatch batch, RecordView record) {
            this(record.valueCopy(), LogBatch.headersOf(record), record.offset(), RevertMark.Origin.of(batch, record));
        }

        Value(byte @Nullable [] bytes, List<Header> headers, long offset, RevertMark.Origin origin) {
            this.bytes = bytes;
            this.headers = headers;
            this.offset = offset;
            this.origin = origin;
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

        long arrivalMs;

        boolean isRevert() {
            return mark.isPresent();
        }
    }

    KeyHistory(Selection selection, int partition, HiddenRecords hidden, long bytesMax) {
        this.selection = selection;
        this.hidden = hidden;
        this.repetitions = new SpanBuilder(partition, false);
        this.bytesMax = bytesMax;
    }

    /** If so, the results are void, and the keys must be dealt to shards. */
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
        List<HiddenRecords.Part> parts = hidden.of(batch);
        for (RecordView record : batch.records()) {
            ByteBuffer name = record.key();
            Key key = name == null ? null : keys.get(name);
            if (name == null || (key != null && key.lastBadOffset > record.offset())) {
                continue;
            }
            RevertMark mark = RevertMark.of(batch, record);
            boolean isBad = isSelected(batch, record, mark);
            if (HiddenRecords.hides(parts, record.offset())) {
                if (!isBad) {
                    continue;
                }
            } else if (isOfLog && isBad) {
                onVisible(batch, record);
            }
            // To select only a revert's own record is to take that revert back.
            if (mark.isPresent() && (!isBad || selection.selects(mark.origin(), record))) {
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
                key.arrivalMs = batch.arrivalMs();
                key.lastBadOffset = record.offset();
                key.intactFromOffset = record.offset();
                lastBadOffset = Math.max(lastBadOffset, record.offset());
            } else if (keys.remove(name) != null) {
                bytes -= ENTRY_BYTES + name.remaining();
            }
        }
        return !isFull();
    }

    private void onVisible(LogBatch batch, RecordView selected) {
        firstVisibleMs = Math.min(firstVisibleMs, batch.arrivalMs());
        if (!selection.selects(batch, selected)) {
            repetitions.hide(selected.offset(), selected.offset() + 1, batch);
            repetitions.keep(batch.producerId());
        }
    }

    /** When the first selected record that is not hidden yet arrived; {@link Long#MAX_VALUE} if there is none. */
    long firstVisibleMs() {
        return firstVisibleMs;
    }

    /** When a key's latest record arrived. */
    long arrivalMs(ByteBuffer key) {
        return Objects.requireNonNull(keys.get(key)).arrivalMs;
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
    }

    /** Step 6: the backup has every selected tombstone below this offset. */
    void trustTombstones(long backupEndOffset) {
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

    /** The offset of a key's latest record. */
    long lastOffset(ByteBuffer key) {
        return Objects.requireNonNull(keys.get(key)).lastBadOffset;
    }

    /** The visible records outside the selection in which a revert has repeated a selected write. */
    SpanBuilder repetitions() {
        return repetitions;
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
        return selection.selects(batch, record) || selection.selects(mark.origin(), record);
    }

    /** Whether it is selected or hidden, a revert has undone it, or it is a revert's that has overwritten a value unread. */
    private boolean isBad(LogBatch batch, RecordView record, Key key) {
        RevertMark mark = RevertMark.of(batch, record);
        return isSelected(batch, record, mark)
                || HiddenRecords.hides(hidden.of(batch), record.offset())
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
        boolean isSuspect = selection.hasTime(batch)
                && selection.hasOffset(record.offset())
                && selection.content().matches(record);
        key.suspect = isSuspect ? batch.producerId() : null;
    }
}
