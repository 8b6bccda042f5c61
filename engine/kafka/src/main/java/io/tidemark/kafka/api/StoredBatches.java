// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.api;

import com.google.protobuf.ByteString;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

/** Batches in a response. The listener copies them straight to its send buffer, even if they lie in several arrays. */
public record StoredBatches(ByteString bytes) implements BaseRecords {
    @Override
    public int sizeInBytes() {
        return bytes.size();
    }

    @Override
    public RecordsSend<? extends BaseRecords> toSend() {
        return MemoryRecords.readableRecords(bytes.asReadOnlyByteBuffer()).toSend();
    }
}
