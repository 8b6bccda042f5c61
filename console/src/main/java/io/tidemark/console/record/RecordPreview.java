// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record;

import io.tidemark.client.consumer.ConsumerRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A record, truncated for display. */
record RecordPreview(
        int partition,
        long offset,
        long timestampMs,
        @Nullable Payload key,
        @Nullable Payload value,
        List<HeaderPreview> headers,
        int headerCount) {
    private static final int KEY_BYTES_MAX = 1_024;
    private static final int VALUE_BYTES_MAX = 16_384;
    private static final int HEADER_BYTES_MAX = 256;
    private static final int HEADERS_MAX = 20;

    record HeaderPreview(@Nullable Payload key, @Nullable Payload value) {}

    static RecordPreview of(ConsumerRecord record) {
        List<HeaderPreview> headers = record.headers().stream()
                .limit(HEADERS_MAX)
                .map(header -> new HeaderPreview(
                        Payload.of(header.key().getBytes(StandardCharsets.UTF_8), HEADER_BYTES_MAX),
                        Payload.of(header.value(), HEADER_BYTES_MAX)))
                .toList();
        return new RecordPreview(
                record.partition(),
                record.offset(),
                record.timestampMs(),
                Payload.of(record.key(), KEY_BYTES_MAX),
                Payload.of(record.value(), VALUE_BYTES_MAX),
                headers,
                record.headers().size());
    }
}
