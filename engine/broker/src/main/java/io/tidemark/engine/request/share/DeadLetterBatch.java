// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import com.google.protobuf.ByteString;
import io.tidemark.v1.Record;
import io.tidemark.v1.RecordHeader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds one write of dead letters, with Kafka's headers (KIP-1191). */
final class DeadLetterBatch {
    /** Covers the batch header, and the fields of a record that its message does not have. */
    private static final int MARGIN_BYTES = 128;

    private static final int TARGET_BYTES = 256 << 10;

    private final ShareId id;
    private final String sourceTopic;
    private final int maxBytes;
    private final boolean keepsAll;
    private final List<Record> records = new ArrayList<>();
    private int bytes = MARGIN_BYTES;

    /** A record that awaits its dead letter. */
    record Letter(long offset, boolean isRejected, int deliveryCount) {}

    /**
     * @param maxBytes the dead-letter topic's limit for a batch
     * @param keepsAll whether a copy has the record's own headers, and is written whatever its size; Kafka's has and is not
     */
    DeadLetterBatch(ShareId id, String sourceTopic, int maxBytes, boolean keepsAll) {
        this.keepsAll = keepsAll;
        this.id = id;
        this.sourceTopic = sourceTopic;
        this.maxBytes = maxBytes;
    }

    List<Record> records() {
        return records;
    }

    /**
     * Adds a letter unless the batch is full.
     *
     * @param source the record to copy; null for the headers alone
     */
    boolean add(Letter letter, @Nullable Record source) {
        Record headers = Record.newBuilder()
                .addHeaders(header("topic", sourceTopic))
                .addHeaders(header("partition", id.key().partition()))
                .addHeaders(header("offset", letter.offset()))
                .addHeaders(header("group", id.groupId()))
                .addHeaders(header("delivery.count", letter.deliveryCount()))
                .addHeaders(header(
                        "message",
                        letter.isRejected()
                                ? "Offset rejected by client."
                                : "Offset delivery count exceeded the threshold."))
                .build();
        Record record = source == null
                ? headers
                : source.toBuilder()
                        .clearOffset()
                        .clearTimestampMs()
                        .clearHeaders()
                        .addAllHeaders(keepsAll ? source.getHeadersList() : List.of())
                        .mergeFrom(headers)
                        .build();
        if (!keepsAll && record.getSerializedSize() + 2 * MARGIN_BYTES > maxBytes) {
            record = headers;
        }
        bytes += record.getSerializedSize() + MARGIN_BYTES;
        return (records.isEmpty() || bytes <= Math.min(maxBytes, TARGET_BYTES)) && records.add(record);
    }

    private static RecordHeader header(String name, Object value) {
        return RecordHeader.newBuilder()
                .setKey("__dlq.errors." + name)
                .setValue(ByteString.copyFromUtf8(value.toString()))
                .build();
    }
}
