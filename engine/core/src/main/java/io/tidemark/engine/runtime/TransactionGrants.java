// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.replication.GrantPosition;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ErrorCode;
import java.util.function.Consumer;

/**
 * Asks a transaction's coordinator whether a producer may write to a partition. The coordinator grants the transaction's number
 * only once the partition is in its committed record, so that a marker is sure to follow.
 */
@FunctionalInterface
public interface TransactionGrants {
    /** For a broker that has no transaction coordinator. */
    TransactionGrants NONE = (request, answer) -> answer.accept(
            Answer.refused(ErrorCode.ERROR_CODE_NOT_ENOUGH_REPLICAS, "no transaction coordinator is available; retry"));

    /**
     * Called on a shard's thread, so it must not block.
     *
     * @param answer to be called once, on any thread
     */
    void request(Request request, Consumer<Answer> answer);

    /**
     * A request for a grant.
     *
     * @param addsPartition whether to add the partition to the transaction (KIP-890), or only to verify that it was added
     * @param user the user whose share the request counts towards
     */
    record Request(
            PartitionKey partition,
            String transactionalId,
            long producerId,
            short producerEpoch,
            boolean addsPartition,
            String user,
            GrantPosition position) {}

    /**
     * The coordinator's response. The producer gets a refusal's error and message unchanged.
     *
     * @param number the transaction's number; -1 for a refusal
     * @param floorOffset records below it belong to earlier transactions; 0 if unknown
     */
    record Answer(long number, ErrorCode error, String message, long floorOffset) {
        /** A response without a floor. */
        public Answer(long number, ErrorCode error, String message) {
            this(number, error, message, 0);
        }

        /** A grant of a number, which is not negative. */
        public static Answer granted(long number) {
            return new Answer(number, ErrorCode.ERROR_CODE_UNSPECIFIED, "");
        }

        /** A refusal. */
        public static Answer refused(ErrorCode error, String message) {
            return new Answer(-1, error, message);
        }
    }
}
