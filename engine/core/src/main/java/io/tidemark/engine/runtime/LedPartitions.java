// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.replication.OpenTransaction;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The transactions in the partitions that this broker leads. Thread-safe and non-blocking. */
public interface LedPartitions {

    /**
     * Writes a marker as its coordinator has sent it. {@code done} gets {@code ERROR_CODE_UNSPECIFIED} once it, or an earlier copy, is
     * committed.
     */
    void writeMarker(PartitionKey key, io.tidemark.v1.TransactionMarker sent, int timeoutMs, Consumer<ErrorCode> done);

    /** The open transactions of each partition. */
    CompletionStage<Map<PartitionKey, List<OpenTransaction>>> open();
}
