// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionParticipant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a transaction coordinator is asked to do. The request layer has validated and authorized it. */
public sealed interface TransactionRequest {
    /** The id whose state the request may change. */
    String transactionalId();

    /**
     * Starts a producer. The result has its id and epoch.
     *
     * @param producer the pair of a producer that continues (KIP-360); null for a new one
     * @param user the user whose share a new id counts towards
     */
    record Init(
            String transactionalId, int timeoutMs, @Nullable ProducerEpoch producer, String user)
            implements TransactionRequest {}

    /**
     * Adds participants, and begins a transaction if none is open. The result has its number.
     *
     * @param connection the producer's connection in protocol version 1; empty for a grant of version 2
     */
    record Add(
            String transactionalId,
            ProducerEpoch producer,
            List<TransactionParticipant> participants,
            String connection)
            implements TransactionRequest {}

    /**
     * A grant of protocol version 1. The result has the transaction's number if the participant was added before.
     *
     * @param endOffset the partition's leader writes nothing below it under this grant
     * @param openOffset the producer's first record there that has no marker; -1 if there is none
     */
    record Verify(
            String transactionalId,
            ProducerEpoch producer,
            TransactionParticipant participant,
            long endOffset,
            long openOffset)
            implements TransactionRequest {}

    /**
     * Decides the outcome. The result has the id and epoch for the next transaction.
     *
     * @param connection the producer's connection in protocol version 1, which keeps the epoch; null in version 2
     * @param checksConnection whether a version 1 end must be repeated unless it follows the last add on its connection
     */
    record End(
            String transactionalId,
            ProducerEpoch producer,
            boolean commit,
            @Nullable String connection,
            boolean checksConnection)
            implements TransactionRequest {}

    /**
     * Aborts the open transaction as its timeout would.
     *
     * @param producer if not null, only a transaction of this pair
     */
    record Abort(String transactionalId, @Nullable ProducerEpoch producer) implements TransactionRequest {}
}
