// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer.share;

/** One delivery of a record, and the state of its lock. */
public final class ShareDelivery<R> {
    private final R record;
    private final long offset;
    private final int deliveryCount;

    final ShareSession<R> session;
    final AssignedPartition partition;

    /** The lock has certainly expired after this time on the monotonic clock. */
    long lockedUntilMs;

    boolean isDecided;

    ShareDelivery(
            R record,
            long offset,
            int deliveryCount,
            ShareSession<R> session,
            AssignedPartition partition,
            long lockedUntilMs) {
        this.record = record;
        this.offset = offset;
        this.deliveryCount = deliveryCount;
        this.session = session;
        this.partition = partition;
        this.lockedUntilMs = lockedUntilMs;
    }

    public R record() {
        return record;
    }

    long offset() {
        return offset;
    }

    public int deliveryCount() {
        return deliveryCount;
    }

    @Override
    public String toString() {
        return "offset " + offset + " of " + partition.name().topic() + "-"
                + partition.name().partition();
    }
}
