// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.RetainedSegment;
import io.tidemark.engine.log.RetentionPolicy;
import io.tidemark.metadata.control.TierConfigs;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExpiry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a tiered partition uploads and deletes. It only queries the log's sizes and times, and has no clock or I/O.
 *
 * @param total the retention of the partition
 * @param local the retention of each replica's disk
 * @param lag the segments that this would delete may be uploaded; null if every committed record may
 * @param objectBytes a backlog of this size is uploaded at once
 * @param waitMs a smaller backlog is uploaded after this time
 * @param merges what an upload merges on its way
 */
public record TierPolicy(
        RetentionPolicy total,
        RetentionPolicy local,
        @Nullable RetentionPolicy lag,
        boolean copies,
        long objectBytes,
        long waitMs,
        MergePolicy merges) {
    private static final long WAIT_MAX_MS = 3_600_000;

    /** How much room the disk has. */
    public enum Space {
        PLENTY,
        /** Each replica gives up the older half of its uploaded segments at a time. */
        SHORT,
        /** Everything is uploaded and given up, even active segments. */
        NEARLY_FULL
    }

    /**
     * An upload of the records from the tier's end on.
     *
     * @param dueOffset the records below it go even if they fill no object
     * @param upperOffset no record at or above it goes
     */
    public record Upload(long dueOffset, long upperOffset) {}

    /** The policy of a topic. A state in which it may not expire records does not suspend its local retention. */
    public static TierPolicy of(
            TierConfigs configs,
            RetentionPolicy retention,
            boolean mayExpire,
            LogConfig log,
            long objectMaxBytes,
            long mergeMaxBytes) {
        RetentionPolicy local = new RetentionPolicy(
                configs.localRetentionBytes() == TierConfigs.AS_TOTAL
                        ? retention.retentionBytes()
                        : configs.localRetentionBytes(),
                configs.localRetentionMs() == TierConfigs.AS_TOTAL
                        ? retention.retentionMs()
                        : configs.localRetentionMs());
        // A lag of -1 is left to local retention, which uploads what it is about to delete.
        RetentionPolicy lag = configs.copyLagMs() == 0 || configs.copyLagBytes() == 0
                ? null
                : new RetentionPolicy(configs.copyLagBytes(), configs.copyLagMs());
        return new TierPolicy(
                mayExpire ? retention : new RetentionPolicy(-1, -1),
                local,
                lag,
                !configs.isCopyDisabled(),
                Math.min(objectMaxBytes, log.segmentBytes()),
                Math.min(WAIT_MAX_MS, log.segmentMs()),
                MergePolicy.of(retention, Math.min(mergeMaxBytes, log.segmentBytes())));
    }

    /** Where local retention would start the disk, if the records below {@code upperOffset} were uploaded; 0 for no change. */
    public long localStart(PartitionLog log, Space space, long wallMs, long upperOffset) {
        return localStart(log, local, space, wallMs, upperOffset);
    }

    private static long localStart(
            PartitionLog log, RetentionPolicy retention, Space space, long wallMs, long upperOffset) {
        long start = expired(log, retention, wallMs, upperOffset);
        return switch (space) {
            case PLENTY -> start;
            case SHORT ->
                Math.max(start, expired(log, new RetentionPolicy(log.sizeBytes() / 2, -1), wallMs, upperOffset));
            case NEARLY_FULL -> expired(log, new RetentionPolicy(0, 0), Long.MAX_VALUE / 2, upperOffset);
        };
    }

    /**
     * The upload that is due; null for none.
     *
     * @param stableOffset the end of the records that can never change
     * @param waitedMs how long there has been a backlog
     */
    public @Nullable Upload upload(
            PartitionLog log, long endOffset, long stableOffset, Space space, long wallMs, long waitedMs) {
        if (!copies || stableOffset <= endOffset) {
            return null;
        }
        long dueOffset = localStart(log, space, wallMs, stableOffset);
        long upperOffset = lag == null ? stableOffset : Math.max(dueOffset, expired(log, lag, wallMs, stableOffset));
        if (waitedMs < local.retentionMs()) {
            // Records with old timestamps are past the local retention when they arrive.
            dueOffset = localStart(log, new RetentionPolicy(local.retentionBytes(), -1), space, wallMs, stableOffset);
        }
        Upload upload = new Upload(waitedMs >= waitMs ? upperOffset : dueOffset, upperOffset);
        return continues(upload, log, endOffset) ? upload : null;
    }

    /** Whether an upload that has reached the offset writes another object. */
    public boolean continues(Upload upload, PartitionLog log, long offset) {
        return offset < upload.upperOffset
                && (offset < upload.dueOffset
                        || log.sizeBytesFrom(offset) - log.sizeBytesFrom(upload.upperOffset) >= objectBytes);
    }

    /**
     * The log start that retention asks for, which may be below the current one. Records that are not uploaded expire too.
     *
     * @param oldest the first data objects of the content's root; empty while the store is unavailable
     */
    public long start(TierContent tier, List<RetainedSegment> oldest, PartitionLog log, long wallMs, long upperOffset) {
        long localStart = log.logStartOffset();
        boolean isAllExpired = total.retentionMs() >= 0 && wallMs - tier.getNewestMs() > total.retentionMs();
        RetentionPolicy bySize = new RetentionPolicy(total.retentionBytes(), -1);
        if (localStart > tier.getEndOffset()) {
            // The row is out of date, so its sizes and times can only show that a record must stay.
            return expired(log, isAllExpired ? total : bySize, wallMs, upperOffset);
        }
        long start = isAllExpired ? tier.getEndOffset() : startAmong(tier, oldest, log, wallMs);
        // By age, a segment goes only after all that precedes it.
        RetentionPolicy onDisk = localStart <= start ? total : bySize;
        return Math.max(start, expired(log, onDisk, wallMs, upperOffset));
    }

    /** Records that retention has asked for a start. */
    public TierExpiry expiry(long startOffset) {
        return TierExpiry.newBuilder()
                .setEndOffset(startOffset)
                .setRetentionMs(total.retentionMs())
                .setRetentionBytes(total.retentionBytes())
                .build();
    }

    private long startAmong(TierContent tier, List<RetainedSegment> oldest, PartitionLog log, long wallMs) {
        long restBytes = tier.getSizeBytes() + log.sizeBytesFrom(tier.getEndOffset());
        List<RetainedSegment> objects = new ArrayList<>();
        for (RetainedSegment object : oldest) {
            restBytes -= object.sizeBytes();
            if (object.endOffset() > tier.getStartOffset()) {
                objects.add(object);
            }
        }
        objects.add(new RetainedSegment(Long.MAX_VALUE, restBytes, -1, wallMs));
        return total.retainedStart(objects, tier.getStartOffset(), wallMs, tier.getEndOffset());
    }

    /** The log answers with its own start if nothing has expired, which must not pass for the partition's. */
    private static long expired(PartitionLog log, RetentionPolicy policy, long wallMs, long upperOffset) {
        long start = log.retainedStart(policy, wallMs, upperOffset);
        return start > log.logStartOffset() ? start : 0;
    }
}
