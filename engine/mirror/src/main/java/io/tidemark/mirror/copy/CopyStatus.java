// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.wire.OffsetGaps;
import io.tidemark.wire.StoredTimes;

/**
 * The progress of one mirror partition, as its leader sees it. Offsets and times are -1 while unknown.
 *
 * @param partition the local partition
 * @param message the cause and remedy of a problem; empty if there is none
 * @param committedOffset the local high watermark
 * @param sourceEndOffset the source's high watermark when it last responded
 * @param completeUntilMs every record that the source acknowledged before this time, in milliseconds since 1970-01-01 UTC, would survive a failover
 * @param skippedOffsets offsets that the source deleted before they were copied
 * @param copiedUntilMs as {@code completeUntilMs}, without regard to the link's cut
 */
public record CopyStatus(
        String link,
        PartitionKey partition,
        CopyState state,
        String message,
        long committedOffset,
        long sourceEndOffset,
        long completeUntilMs,
        long skippedOffsets,
        long copiedUntilMs,
        Transactions transactions) {

    /** What a copy knows of its source's transactions. */
    public enum Transactions {
        /** The source has none. */
        NONE,
        /** All copied transactions are visible. */
        VISIBLE,
        /** Some that are copied may have committed after the link's cut. */
        BEYOND_CUT,
        /** Some of those are dated so far ahead that later transactions of their producers can be visible. */
        MISDATED
    }

    /** The recovery point in records: a lower bound while the source is unreachable, and -1 if unknown. */
    public long lagRecords() {
        return committedOffset < 0 || sourceEndOffset < 0 ? -1 : Math.max(0, sourceEndOffset - committedOffset);
    }

    /** As {@link #lagRecords()}, without the offsets that the gaps of the copy's topic skip. */
    public long lagRecords(ClusterImage image) {
        TopicImage topic = image.topics().get(partition.topicId());
        long offsets = lagRecords();
        return topic == null || offsets <= 0
                ? offsets
                : offsets - OffsetGaps.count(topic.status(), partition.partition(), committedOffset, sourceEndOffset);
    }

    /** The recovery point in time: an upper bound, and -1 if unknown, as it is for a time in the future. */
    public long recoveryPointMs(long wallMs) {
        return completeUntilMs < 0 || StoredTimes.isInFuture(completeUntilMs, wallMs)
                ? -1
                : Math.max(0, wallMs - completeUntilMs);
    }
}
