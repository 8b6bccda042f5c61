// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

/** One delivery of a record to a {@link ShareConsumer}. */
public final class ShareRecord {
    private final ConsumerRecord record;
    private final int deliveryCount;

    /** The rest belongs to the consumer's thread. */
    final ShareSession session;

    final ShareSession.Partition partition;

    /** The lock has certainly expired after this time on the monotonic clock. */
    long lockedUntilMs;

    boolean isDecided;

    ShareRecord(
            ConsumerRecord record,
            int deliveryCount,
            ShareSession session,
            ShareSession.Partition partition,
            long lockedUntilMs) {
        this.record = record;
        this.deliveryCount = deliveryCount;
        this.session = session;
        this.partition = partition;
        this.lockedUntilMs = lockedUntilMs;
    }

    /** The record. */
    public ConsumerRecord record() {
        return record;
    }

    /** 1 for the first delivery. A delivery that was in flight when the partition's leader failed is not counted. */
    public int deliveryCount() {
        return deliveryCount;
    }

    @Override
    public String toString() {
        return "offset " + record.offset() + " of " + record.topic() + "-" + record.partition();
    }
}
