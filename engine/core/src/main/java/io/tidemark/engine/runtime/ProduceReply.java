// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.replication.Effect;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Takes the outcome of a write. */
public interface ProduceReply extends Reply {
    /** The batch is as durable as was asked for. */
    void completed(Effect.CompleteProduce result);

    /**
     * The client's batch, which is compared with the original before it is reported as a duplicate; null for an import.
     */
    default @Nullable ByteBuffer batch() {
        return null;
    }

    /** Replaces {@link #rejected} for a transactional batch that its coordinator refused. */
    default void notGranted(TransactionGrants.Answer refusal, Rejection rejection) {
        rejected(rejection);
    }

    /** Precedes {@link #completed} for a duplicate whose original has a log append time. */
    default void appendedEarlier(long logAppendTimeMs) {}
}
