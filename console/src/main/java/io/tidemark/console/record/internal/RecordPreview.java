// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record.internal;

import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.console.schema.internal.Decoding;
import io.tidemark.console.schema.internal.RecordDecoder;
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
        int headerCount,
        @Nullable Decoded decodedKey,
        @Nullable Decoded decodedValue) {
    private static final int KEY_BYTES_MAX = 1_024;
    private static final int VALUE_BYTES_MAX = 16_384;
    private static final int HEADER_BYTES_MAX = 256;
    private static final int HEADERS_MAX = 20;

    record HeaderPreview(@Nullable Payload key, @Nullable Payload value) {}

    /** A key or value that names a schema: the start of its JSON, or why it has none. */
    record Decoded(
            int schemaId,
            @Nullable String format,
            @Nullable String json,
            boolean truncated,
            @Nullable String problem) {
        static @Nullable Decoded of(@Nullable Decoding decoding, int charsMax) {
            if (decoding == null) {
                return null;
            }
            String json = decoding.json();
            boolean truncated = json != null && json.length() > charsMax;
            if (json != null && truncated) {
                json = json.substring(0, Character.isLowSurrogate(json.charAt(charsMax)) ? charsMax - 1 : charsMax);
            }
            return new Decoded(decoding.schemaId(), decoding.format(), json, truncated, decoding.problem());
        }
    }

    static RecordPreview of(ConsumerRecord record, RecordDecoder decoder) {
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
                record.headers().size(),
                Decoded.of(decoder.key(record.key()), KEY_BYTES_MAX),
                Decoded.of(decoder.value(record.value()), VALUE_BYTES_MAX));
    }
}
