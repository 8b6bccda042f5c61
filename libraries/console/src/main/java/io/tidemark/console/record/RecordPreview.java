// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record;

import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.console.schema.Decoding;
import io.tidemark.console.schema.RecordDecoder;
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
    /** How much of a record is kept: the bytes of its key, its value and each header, and the number of headers. */
    record Limits(int keyBytes, int valueBytes, int headerBytes, int headers) {
        static final Limits IN_A_LIST = new Limits(1_024, 16_384, 256, 20);
        static final Limits ALONE = new Limits(1 << 20, 1 << 20, 1 << 20, 1_000);
    }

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
        return of(record, decoder, Limits.IN_A_LIST);
    }

    static RecordPreview of(ConsumerRecord record, RecordDecoder decoder, Limits limits) {
        List<HeaderPreview> headers = record.headers().stream()
                .limit(limits.headers)
                .map(header -> new HeaderPreview(
                        Payload.of(header.key().getBytes(StandardCharsets.UTF_8), limits.headerBytes),
                        Payload.of(header.value(), limits.headerBytes)))
                .toList();
        return new RecordPreview(
                record.partition(),
                record.offset(),
                record.timestampMs(),
                Payload.of(record.key(), limits.keyBytes),
                Payload.of(record.value(), limits.valueBytes),
                headers,
                record.headers().size(),
                Decoded.of(decoder.key(record.topic(), record.key()), limits.keyBytes),
                Decoded.of(decoder.value(record.topic(), record.value()), limits.valueBytes));
    }
}
