// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.engine.group.GroupError;
import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.GroupRequest;
import io.tidemark.engine.group.KafkaGroupRequest;
import io.tidemark.engine.transaction.Results;
import io.tidemark.engine.transaction.TransactionRequest;
import io.tidemark.engine.transaction.Transactions;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.TransactionRecord;
import io.tidemark.v1.TransactionResult;
import org.jspecify.annotations.Nullable;

/**
 * The requests that coordinators refuse once their logs have only the space that is kept for ending transactions. The other
 * requests write nothing or finish something that exists, so they cannot use up that space. Refusing the appends instead would
 * make a coordinator read-only, and fail the ends along with them.
 */
final class FullDiskRules {
    /** The time between the records with which a coordinator proves its leadership, since any client can cause those. */
    static final int PROOF_INTERVAL_MS = 1_000;

    private static final String MESSAGE = "the coordinator's disk is full; trim or delete a topic, or grow the volume";

    static final GroupReply GROUP_REFUSAL = new GroupReply.Failed(GroupError.COORDINATOR_NOT_AVAILABLE, MESSAGE);
    static final TransactionResult TRANSACTION_REFUSAL =
            Results.failed(ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE, MESSAGE);

    private FullDiskRules() {}

    /** Whether it is a commit of offsets or a join. */
    static boolean refuses(GroupRequest request) {
        return request instanceof GroupRequest.Commit
                || request instanceof GroupRequest.CommitInTransaction
                || request instanceof KafkaGroupRequest.CommitOffsets
                || request instanceof GroupRequest.ShareStateChange
                || request instanceof KafkaGroupRequest.Join
                || (request instanceof KafkaGroupRequest.ShareHeartbeat share && share.memberEpoch() == 0)
                || (request instanceof GroupRequest.Heartbeat own && own.memberEpoch() == 0)
                || (request instanceof KafkaGroupRequest.ConsumerHeartbeat kafka
                        && kafka.caller().epoch() == 0);
    }

    /**
     * Whether it may write although it ends no transaction.
     *
     * @param committed null while the coordinator is loading
     */
    static boolean refuses(TransactionRequest request, @Nullable Transactions committed) {
        TransactionRecord record = committed == null ? null : committed.byId().get(request.transactionalId());
        boolean isUnfinished = record != null && Transactions.isUnfinished(record);
        if (request instanceof TransactionRequest.End end) {
            // Version 2 raises the epoch at an abort even if no transaction is open. A repeated end names the previous
            // epoch.
            boolean raisesEpoch = !end.commit() && end.connection() == null;
            return raisesEpoch
                    && !isUnfinished
                    && (record == null || end.producer().equals(record.getProducer()));
        }
        return request instanceof TransactionRequest.Add
                || (request instanceof TransactionRequest.Init && !isUnfinished);
    }
}
