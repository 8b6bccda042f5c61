// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.record;

import io.tidemark.cli.terminal.Json;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.console.schema.Decoding;
import io.tidemark.text.ControlCharacters;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Prints records one a line: as their bytes, or as JSON. */
final class RecordWriter {
    private static final byte[] NOTHING = {};

    private final OutputStream out;
    private final boolean json;
    private final boolean terminal;
    private final byte @Nullable [] keySeparator;
    private final DecodedRecords decoded;

    /** Prints the JSON of the keys and values that can be decoded. */
    RecordWriter(
            OutputStream out, boolean json, @Nullable String keySeparator, boolean terminal, DecodedRecords decoded) {
        this.decoded = decoded;
        this.out = out;
        this.json = json;
        this.terminal = terminal;
        this.keySeparator = keySeparator == null ? null : keySeparator.getBytes(StandardCharsets.UTF_8);
    }

    void write(ConsumerRecord record) throws IOException {
        if (json) {
            print(line(record).getBytes(StandardCharsets.UTF_8));
        } else {
            if (keySeparator != null) {
                print(shown(record.key(), decoded.key(record)));
                out.write(keySeparator);
            }
            print(shown(record.value(), decoded.value(record)));
        }
        out.write('\n');
    }

    private static byte[] shown(byte @Nullable [] raw, @Nullable Decoding decoding) {
        if (decoding != null && decoding.json() != null) {
            return decoding.json().getBytes(StandardCharsets.UTF_8);
        }
        return raw == null ? NOTHING : raw;
    }

    private void print(byte[] bytes) throws IOException {
        out.write(
                terminal
                        ? ControlCharacters.escapeKeepingLines(new String(bytes, StandardCharsets.UTF_8))
                                .getBytes(StandardCharsets.UTF_8)
                        : bytes);
    }

    /** The bytes stay beside their decoded form, so that {@code produce} can still read the line. */
    private String line(ConsumerRecord record) {
        String raw = Json.compact(json(record));
        String added = fields("key", decoded.key(record)) + fields("value", decoded.value(record));
        return added.isEmpty() ? raw : raw.substring(0, raw.length() - 1) + added + "}";
    }

    /** Decoded JSON is inserted as text, since a tree of it can be a hundred times as large. */
    private static String fields(String name, @Nullable Decoding decoding) {
        if (decoding == null) {
            return "";
        }
        String result = decoding.json() == null
                ? "DecodeError\":" + Json.compact(String.valueOf(decoding.problem()))
                : "Decoded\":" + decoding.json();
        return ",\"" + name + "SchemaId\":" + decoding.schemaId() + ",\"" + name + result;
    }

    private static RecordJson json(ConsumerRecord record) {
        return new RecordJson(
                record.topic(),
                record.partition(),
                record.offset(),
                record.timestampMs(),
                bytes("key", record.key()),
                bytes("value", record.value()),
                record.headers().stream()
                        .map(header -> new HeaderJson(header.key(), bytes("value", header.value())))
                        .toList());
    }

    /** Returns one entry: the text if the bytes are UTF-8, otherwise Base64 under a name with that suffix. */
    private static Map<String, ?> bytes(String name, byte @Nullable [] bytes) {
        if (bytes == null) {
            return Collections.singletonMap(name, null);
        }
        try {
            return Map.of(
                    name,
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(bytes))
                            .toString());
        } catch (CharacterCodingException e) {
            return Map.of(name + "Base64", Base64.getEncoder().encodeToString(bytes));
        }
    }

    private record RecordJson(
            String topic,
            int partition,
            long offset,
            long timestampMs,
            @Json.Inline Map<String, ?> key,
            @Json.Inline Map<String, ?> value,
            List<HeaderJson> headers) {}

    private record HeaderJson(String key, @Json.Inline Map<String, ?> value) {}
}
