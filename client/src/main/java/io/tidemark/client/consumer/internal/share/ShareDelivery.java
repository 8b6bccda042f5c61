// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer.internal.share;

import io.tidemark.client.consumer.ConsumerRecord;

/** One delivery of a record, and the state of its lock. */
public final class ShareDelivery {
    private final ConsumerRecord record;
    private final int deliveryCount;

    final ShareSession session;
    final AssignedPartition partition;

    /** The lock has certainly expired after this time on the monotonic clock. */
    long lockedUntilMs;

    boolean isDecided;

    ShareDelivery(
            ConsumerRecord record,
            int deliveryCount,
            ShareSession session,
            AssignedPartition partition,
            long lockedUntilMs) {
        this.record = record;
        this.deliveryCount = deliveryCount;
        this.session = session;
        this.partition = partition;
        this.lockedUntilMs = lockedUntilMs;
    }

    public ConsumerRecord record() {
        return record;
    }

    public int deliveryCount() {
        return deliveryCount;
    }

    @Override
    public String toString() {
        return "offset " + record.offset() + " of " + record.topic() + "-" + record.partition();
    }
}
