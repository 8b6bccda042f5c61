// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.api;

import io.tidemark.engine.request.LentResponse;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

/**
 * Batches in a response that the listener sends from the log's files.
 *
 * @param position of the partition in the response's message
 */
public record LentRecords(LentResponse<?> response, int position) implements BaseRecords {
    @Override
    public int sizeInBytes() {
        return response.sizeBytes(position);
    }

    @Override
    public RecordsSend<? extends BaseRecords> toSend() {
        throw new UnsupportedOperationException("only the listener can send lent batches");
    }
}
