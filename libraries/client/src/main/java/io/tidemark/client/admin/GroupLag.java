// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import java.util.OptionalLong;

/**
 * A group's lag in one partition.
 *
 * @param committedOffset offset of the next record to read
 * @param logStartOffset first offset of the log
 * @param endOffset the high watermark, which includes the records that an open transaction holds back; lower if only transaction
 *     markers and aborted records are left before it, in a topic without retractions
 * @param lagMs age of the oldest unread record by the local clock; 0 if there is none; empty if it cannot be fetched or has
 *     no timestamp, a negative one or one in the future
 * @param finished the offsets between the committed offset and the end that have no record for a consumer, or that a share group has
 *     finished
 */
public record GroupLag(long committedOffset, long logStartOffset, long endOffset, OptionalLong lagMs, long finished) {
    /** The lag of a consumer group. */
    public GroupLag(long committedOffset, long logStartOffset, long endOffset, OptionalLong lagMs) {
        this(committedOffset, logStartOffset, endOffset, lagMs, 0);
    }

    /** The number of unread records, excluding deleted ones. A share group's records in flight count as unread. */
    public long records() {
        return Math.max(0, endOffset - Math.max(committedOffset, logStartOffset) - finished);
    }
}
