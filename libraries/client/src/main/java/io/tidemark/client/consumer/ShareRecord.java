// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.tidemark.client.consumer.share.ShareDelivery;

/** One delivery of a record to a {@link ShareConsumer}. */
public final class ShareRecord {
    final ShareDelivery<ConsumerRecord> delivery;

    ShareRecord(ShareDelivery<ConsumerRecord> delivery) {
        this.delivery = delivery;
    }

    /** The record. */
    public ConsumerRecord record() {
        return delivery.record();
    }

    /** 1 for the first delivery. A delivery that was in flight when the partition's leader failed is not counted. */
    public int deliveryCount() {
        return delivery.deliveryCount();
    }

    @Override
    public String toString() {
        return delivery.toString();
    }
}
