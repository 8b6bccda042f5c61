// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.tidemark.v1.ErrorCode;

/** Classifies a partition's result in a fetch or an offset lookup. */
enum FetchVerdict {
    /** The result has the requested data. */
    GOOD,
    /** The leader has probably changed: refresh the metadata, then retry. */
    WRONG_NODE,
    /** Retry after a short pause. */
    LATER,
    /** The position is outside the log, provided that the result is from the leader. */
    OUT_OF_RANGE,
    /** The topic was deleted and created again. */
    OTHER_TOPIC,
    /** A retry would not help. */
    FINAL;

    static FetchVerdict of(ErrorCode error) {
        return switch (error) {
            case ERROR_CODE_UNSPECIFIED -> GOOD;
            case ERROR_CODE_NOT_LEADER_OR_FOLLOWER,
                    ERROR_CODE_FENCED_LEADER_EPOCH,
                    ERROR_CODE_UNKNOWN_LEADER_EPOCH,
                    ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION,
                    ERROR_CODE_LEADER_NOT_AVAILABLE,
                    ERROR_CODE_LOG_OFFLINE -> WRONG_NODE;
            case ERROR_CODE_OFFSET_OUT_OF_RANGE -> OUT_OF_RANGE;
            case ERROR_CODE_INCONSISTENT_TOPIC_ID -> OTHER_TOPIC;
            case ERROR_CODE_INVALID_REQUEST,
                    ERROR_CODE_INVALID_TOPIC_NAME,
                    ERROR_CODE_CORRUPT_BATCH,
                    ERROR_CODE_NOT_AUTHORIZED -> FINAL;
            default -> LATER;
        };
    }
}
