// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.record;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.JsonInput;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.Header;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.text.TextFiles;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.commons.io.ByteOrderMark;
import org.jspecify.annotations.Nullable;

/**
 * Reads records as {@code consume -o json} or {@code kcat -J} prints them. The value is mandatory, because a record without one is a tombstone.
 * The topic, partition and offset of a line are ignored.
 */
final class JsonLines implements LineFormat {
    private static final Set<String> FIELDS = Set.of(
            "topic", "partition", "offset", "timestampMs", "key", "keyBase64", "value", "valueBase64", "headers");

    /** The years 2001 to 2286 in seconds, and the first of them in microseconds. */
    private static final long SECONDS_MIN = 1_000_000_000L;

    private static final long SECONDS_MAX = 10 * SECONDS_MIN;
    private static final long MICROSECONDS_MIN = 1_000_000 * SECONDS_MIN;

    private final Terminal terminal;
    private final String topic;
    private final OptionalInt partition;
    private boolean warnedOfField;
    private boolean warnedOfSyntax;
    private boolean warnedOfUnit;

    JsonLines(Terminal terminal, String topic, OptionalInt partition) {
        this.terminal = terminal;
        this.topic = topic;
        this.partition = partition;
    }

    @Override
    public @Nullable ProducerRecord read(byte[] line, long lineNumber) {
        try {
            String text = decode(line);
            if (text.isBlank()) {
                return null;
            }
            JsonObject json = KcatJson.translate(JsonInput.object(parse(text, lineNumber), "each line"));
            if (!json.has("value") && !json.has("valueBase64")) {
                throw new IllegalArgumentException("\"value\" is missing; write \"value\":null for a tombstone,"
                        + " or omit --input json to store whole lines");
            }
            warnOfUnknownField(json, lineNumber);
            ProducerRecord record = new ProducerRecord(
                    topic, partition, timestampMs(json), bytes(json, "key"), bytes(json, "value"), headers(json));
            // A line with an offset is a stored record, whose copy keeps its timestamp.
            if (!json.has("offset")) {
                record.timestampMs().ifPresent(value -> warnOfUnit(value, lineNumber));
            }
            return record;
        } catch (IllegalArgumentException e) {
            throw CommandException.failed("line " + lineNumber + ": " + e.getMessage());
        }
    }

    private void warnOfUnit(long value, long lineNumber) {
        boolean isSeconds = value >= SECONDS_MIN && value < SECONDS_MAX;
        if (!warnedOfUnit && (isSeconds || value >= MICROSECONDS_MIN)) {
            warnedOfUnit = true;
            terminal.warn("line " + lineNumber + ": \"timestampMs\" " + value + " looks like a time in "
                    + (isSeconds
                            ? "seconds, so the record is dated 1970 and retention can delete it at once"
                            : "microseconds or nanoseconds, so the record is dated far in the future")
                    + "; write such records again with milliseconds");
        }
    }

    private static String decode(byte[] line) {
        String text;
        try {
            text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(line))
                    .toString();
        } catch (CharacterCodingException e) {
            String found = TextFiles.byteOrderMark(line)
                    .filter(mark -> !mark.equals(ByteOrderMark.UTF_8))
                    .map(ByteOrderMark::getCharsetName)
                    .orElse("not UTF-8");
            throw new IllegalArgumentException("the input is " + found + "; save it as UTF-8", e);
        }
        if (text.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("the input contains NUL bytes, as UTF-16 does; save it as UTF-8");
        }
        // Concatenated files have a byte order mark at the start of any line.
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** Single-quoted and unquoted strings are accepted with a warning, because existing scripts may rely on them. */
    private JsonElement parse(String text, long lineNumber) {
        try {
            return JsonInput.parse(text);
        } catch (IllegalArgumentException invalid) {
            try {
                JsonElement lenient = JsonParser.parseString(text);
                if (!warnedOfSyntax && lenient.isJsonObject()) {
                    warnedOfSyntax = true;
                    terminal.warn("line " + lineNumber + " is not standard JSON; unquoted words are read as strings");
                }
                return lenient;
            } catch (JsonParseException e) {
                throw new IllegalArgumentException(
                        invalid.getMessage() + "; expected one complete object per line, ended by LF or CRLF", e);
            }
        }
    }

    private void warnOfUnknownField(JsonObject json, long lineNumber) {
        if (!warnedOfField && !FIELDS.containsAll(json.keySet())) {
            warnedOfField = true;
            List<String> unknown = json.keySet().stream()
                    .filter(field -> !FIELDS.contains(field))
                    .toList();
            terminal.warn("line " + lineNumber + ": ignoring the fields " + unknown
                    + "; only key, value, headers and timestampMs are stored");
        }
    }

    private static OptionalLong timestampMs(JsonObject json) {
        if (!JsonInput.isSet(json, "timestampMs")) {
            return OptionalLong.empty();
        }
        try {
            return OptionalLong.of(
                    json.get("timestampMs").getAsBigDecimal().toBigInteger().longValueExact());
        } catch (NumberFormatException
                | ArithmeticException
                | IllegalStateException
                | UnsupportedOperationException e) {
            throw new IllegalArgumentException("\"timestampMs\" must be a number of milliseconds since the epoch", e);
        }
    }

    private static byte @Nullable [] bytes(JsonObject json, String name) {
        String base64 = JsonInput.text(json, name + "Base64");
        if (base64 == null) {
            String text = JsonInput.text(json, name);
            return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
        }
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("\"" + name + "Base64\" is not valid Base64", e);
        }
    }

    private static List<Header> headers(JsonObject json) {
        List<Header> headers = new ArrayList<>();
        if (JsonInput.isSet(json, "headers")) {
            for (JsonElement element : JsonInput.array(json, "headers", "objects with \"key\" and \"value\"")) {
                JsonObject header = JsonInput.object(element, "each header");
                String key = JsonInput.text(header, "key");
                if (key == null) {
                    throw new IllegalArgumentException("a header has no \"key\"");
                }
                headers.add(new Header(key, bytes(header, "value")));
            }
        }
        return headers;
    }
}
