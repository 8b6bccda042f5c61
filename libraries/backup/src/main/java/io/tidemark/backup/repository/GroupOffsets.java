// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.GroupSnapshot;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import io.tidemark.v1.GroupOffsetValue;
import io.tidemark.v1.GroupRecordKey;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The effect of consecutive batches of one timeline of group offsets. Not thread-safe. */
final class GroupOffsets {
    /** The heap of an entry beside its characters. */
    private static final int ENTRY_BYTES = 128;

    private final long startOffset;
    private final Map<String, String> values = new HashMap<>();

    /** Null values, kept only if earlier records are still to be combined with these. */
    private final Set<String> deleted = new HashSet<>();

    private final boolean isWhole;
    private long endOffset;
    private long lastArrivalMs = -1;
    private long lastCommitMs;
    private long heapBytes;

    /** {@code isWhole} if the timeline has no records below the start offset. */
    GroupOffsets(long startOffset, boolean isWhole) {
        this.startOffset = startOffset;
        this.endOffset = startOffset;
        this.isWhole = isWhole;
    }

    static GroupOffsets of(GroupSnapshot.Part part) {
        GroupOffsets offsets = new GroupOffsets(part.startOffset(), true);
        part.offsets().forEach(offsets::put);
        offsets.endOffset = part.endOffset();
        offsets.lastArrivalMs = part.lastArrivalMs();
        offsets.lastCommitMs = Objects.requireNonNullElse(part.earlyCommitMs(), 0L);
        return offsets;
    }

    long startOffset() {
        return startOffset;
    }

    long endOffset() {
        return endOffset;
    }

    long heapBytes() {
        return heapBytes;
    }

    void add(ArrivedBatch arrived) {
        if (RecordBatch.count(arrived.batch()) > 0) {
            BatchRecords.of(arrived.batch().duplicate()).forEach(this::add);
        }
        endOffset = RecordBatch.endOffset(arrived.batch());
        lastArrivalMs = Math.max(lastArrivalMs, arrived.arrivalMs());
    }

    void add(GroupOffsets later) {
        later.deleted.forEach(this::delete);
        later.values.forEach(this::put);
        endOffset = later.endOffset;
        lastArrivalMs = Math.max(lastArrivalMs, later.lastArrivalMs);
        lastCommitMs = Math.max(lastCommitMs, later.lastCommitMs);
    }

    GroupSnapshot.Part toPart(int timelineId) {
        Long earlyCommitMs = lastCommitMs > lastArrivalMs + CommitTimes.CLOCK_ERROR_MS ? lastCommitMs : null;
        return new GroupSnapshot.Part(timelineId, startOffset, endOffset, lastArrivalMs, values, earlyCommitMs);
    }

    private void add(RecordView record) {
        byte[] key = record.keyCopy();
        if (key == null || record.offset() < startOffset || !mayBeOffset(key)) {
            return;
        }
        byte[] value = record.valueCopy();
        if (value == null) {
            delete(Base64.getEncoder().encodeToString(key));
        } else {
            put(Base64.getEncoder().encodeToString(key), Base64.getEncoder().encodeToString(value));
            lastCommitMs = Math.max(lastCommitMs, commitMs(value));
        }
    }

    /** A malformed value has none, and a restore reports it. */
    private static long commitMs(byte[] value) {
        try {
            return GroupOffsetValue.parseFrom(value).getTransactionCommitMs();
        } catch (InvalidProtocolBufferException e) {
            return 0;
        }
    }

    /** A malformed key is kept, so that a restore reports it. */
    private static boolean mayBeOffset(byte[] key) {
        try {
            return GroupRecordKey.parseFrom(key).hasOffset();
        } catch (InvalidProtocolBufferException e) {
            return true;
        }
    }

    private void put(String key, String value) {
        forget(key);
        values.put(key, value);
        heapBytes += ENTRY_BYTES + key.length() + value.length();
    }

    private void delete(String key) {
        forget(key);
        if (!isWhole) {
            deleted.add(key);
            heapBytes += ENTRY_BYTES + key.length();
        }
    }

    private void forget(String key) {
        String value = values.remove(key);
        if (value != null || deleted.remove(key)) {
            heapBytes -= ENTRY_BYTES + key.length() + (value == null ? 0 : value.length());
        }
    }
}
