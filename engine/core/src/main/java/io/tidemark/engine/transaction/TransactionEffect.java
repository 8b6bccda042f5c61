// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import io.tidemark.v1.TransactionMarker;
import io.tidemark.v1.TransactionRecord;
import io.tidemark.v1.TransactionResult;
import java.util.List;

/** What a {@link TransactionCoordinator} wants done, in order. */
public sealed interface TransactionEffect {
    /**
     * Append these in one batch with acks=all, in this leader epoch only. Answered by {@link
     * TransactionCoordinator#onAppended} or {@link TransactionCoordinator#onAppendFailed}.
     */
    record Append(List<StateRecord> records) implements TransactionEffect {}

    /**
     * Respond to a request.
     *
     * @param needsLeadership the result would be wrong from a deposed coordinator, so confirm the leadership first
     */
    record Answer(long token, TransactionResult result, boolean needsLeadership) implements TransactionEffect {}

    /** Send the marker until it is committed. Answered by {@link TransactionCoordinator#onMarkerWritten}. */
    record SendMarker(String transactionalId, TransactionMarker marker) implements TransactionEffect {}

    /** This coordinator has committed the outcome of a transaction. For metrics and the node's log. */
    record Decided(String transactionalId, TransactionRecord record) implements TransactionEffect {}
}
