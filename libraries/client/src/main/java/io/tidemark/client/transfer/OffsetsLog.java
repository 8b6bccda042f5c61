// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordView;
import io.tidemark.v1.GroupOffsetKey;
import io.tidemark.v1.GroupOffsetValue;
import io.tidemark.v1.GroupPendingValue;
import io.tidemark.v1.GroupProducerKey;
import io.tidemark.v1.GroupRecordKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads one partition of {@code __consumer_offsets} in order, and tracks the transactions whose offsets are still pending. Their
 * markers write offsets with a commit time that can be much earlier than their arrival. Not thread-safe.
 */
public final class OffsetsLog {
    private final Map<String, Long> pendingSinceMs;

    /** Receives the offsets of a batch. */
    @FunctionalInterface
    public interface Listener {
        /** A commit, or with a null value a deletion. */
        void onOffset(GroupOffsetKey key, @Nullable GroupOffsetValue value);

        /** All offsets that a transaction has sent to a group so far, or null at its end. Returns whether to track it. */
        default boolean onPending(GroupProducerKey key, @Nullable GroupPendingValue value) {
            return true;
        }
    }

    /** Continues after the batches that left these {@link #pending} transactions. */
    public OffsetsLog(Map<String, Long> pending) {
        this.pendingSinceMs = new TreeMap<>(pending);
    }

    /** Takes the next batch. Records of other kinds, and malformed ones, are skipped. */
    public void read(ByteBuffer batch, long arrivalMs, Listener listener) {
        for (RecordView record : BatchRecords.of(batch.duplicate())) {
            ByteBuffer key = record.key();
            if (key != null) {
                read(key, record.value(), arrivalMs, listener);
            }
        }
    }

    private void read(ByteBuffer keyBytes, @Nullable ByteBuffer value, long arrivalMs, Listener listener) {
        try {
            GroupRecordKey key = GroupRecordKey.parseFrom(keyBytes);
            if (key.hasOffset()) {
                listener.onOffset(key.getOffset(), value == null ? null : GroupOffsetValue.parseFrom(value));
            } else if (key.hasPending()) {
                GroupPendingValue pending = value == null ? null : GroupPendingValue.parseFrom(value);
                if (listener.onPending(key.getPending(), pending) && pending != null) {
                    // Compaction may have removed the transaction's first record.
                    pendingSinceMs.put(nameOf(key.getPending()), Math.min(arrivalMs, pending.getSinceMs()));
                } else {
                    pendingSinceMs.remove(nameOf(key.getPending()));
                }
            }
        } catch (InvalidProtocolBufferException malformed) {
            // A restore reports it. It must not keep the other groups from being copied.
        }
    }

    /** Group ids can be long, and a backup stores these names in every commit. */
    private static String nameOf(GroupProducerKey key) {
        return key.getProducerId() + suffixOf(key.getGroupId());
    }

    private static String suffixOf(String groupId) {
        return "/" + UUID.nameUUIDFromBytes(groupId.getBytes(StandardCharsets.UTF_8));
    }

    /** Whether a transaction has sent offsets to a group, and its marker has not been read yet. */
    public boolean hasPending(String groupId) {
        if (pendingSinceMs.isEmpty()) {
            return false;
        }
        String suffix = suffixOf(groupId);
        return pendingSinceMs.keySet().stream().anyMatch(name -> name.endsWith(suffix));
    }

    /** When each open transaction sent its first offsets, in epoch milliseconds, by an opaque name. */
    public Map<String, Long> pending() {
        return new TreeMap<>(pendingSinceMs);
    }

    /** No pending transaction has a commit time up to this one; {@link Long#MAX_VALUE} if none is pending. */
    public long decidedUntilMs() {
        return pendingSinceMs.values().stream()
                .mapToLong(sinceMs -> sinceMs - 1 - CommitTimes.CLOCK_ERROR_MS)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
