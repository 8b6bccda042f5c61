// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import io.tidemark.engine.request.LentResponse;
import io.tidemark.kafka.api.LentRecords;
import io.tidemark.v1.FetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of one engine fetch.
 *
 * @param lender has the batches that are not in the message; null if there are none
 */
record Fetched(FetchResponse message, @Nullable LentResponse<?> lender) {
    /** The lent batches of the partition at this position; null if there are none. */
    @Nullable
    LentRecords lentRecords(int position) {
        return lender == null || lender.sizeBytes(position) == 0 ? null : new LentRecords(lender, position);
    }

    boolean hasBatches(int position) {
        return !message.getPartitions(position).getBatches().isEmpty() || lentRecords(position) != null;
    }
}
