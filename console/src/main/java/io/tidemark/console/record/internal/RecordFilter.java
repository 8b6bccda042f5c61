// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record.internal;

import com.google.gson.JsonPrimitive;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.console.schema.internal.Decoding;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What a search requires of a record's content. An empty condition matches every record. */
final class RecordFilter {
    /** A large value is searched in pieces, so that it is never copied whole. */
    static final int WINDOW_BYTES = 65_536;

    private static final int BYTES_PER_CHAR_MAX = 4;

    private static final int UPPER_CASE_CHARS = 64;

    private final String key;
    private final String keyJson;
    private final byte[] keyBytes;
    private final String text;

    /**
     * @param key the whole key: as text, as a big-endian integer of four or eight bytes, or as its decoded JSON
     * @param text a part of the key, the value or a header, raw or decoded, in any letter case
     */
    RecordFilter(String key, String text) {
        this.key = key;
        this.keyJson = new JsonPrimitive(key).toString();
        this.keyBytes = key.getBytes(StandardCharsets.UTF_8);
        this.text = upperCase(text);
    }

    boolean needsKey() {
        return !key.isEmpty() || needsValue();
    }

    boolean needsValue() {
        return !text.isEmpty();
    }

    boolean matchesKey(byte @Nullable [] bytes, @Nullable Decoding decoded) {
        if (key.isEmpty() || Arrays.equals(bytes, keyBytes)) {
            return true;
        } else if (decoded != null && (key.equals(decoded.json()) || keyJson.equals(decoded.json()))) {
            return true;
        } else if (bytes != null && bytes.length == Long.BYTES) {
            return key.equals(String.valueOf(ByteBuffer.wrap(bytes).getLong()));
        }
        return bytes != null
                && bytes.length == Integer.BYTES
                && key.equals(String.valueOf(ByteBuffer.wrap(bytes).getInt()));
    }

    boolean matchesText(ConsumerRecord record, @Nullable Decoding decodedKey, @Nullable Decoding decodedValue) {
        return text.isEmpty()
                || isIn(record.key())
                || isIn(record.value())
                || (decodedKey != null && isIn(decodedKey.json()))
                || (decodedValue != null && isIn(decodedValue.json()))
                || record.headers().stream().anyMatch(header -> isIn(header.key()) || isIn(header.value()));
    }

    private boolean isIn(@Nullable String content) {
        return content != null && upperCase(content).contains(text);
    }

    /** In pieces, because the JDK copies its result for every letter that grows, such as the sharp s. */
    private static String upperCase(String content) {
        StringBuilder upper = new StringBuilder(content.length());
        for (int start = 0, end; start < content.length(); start = end) {
            end = Math.min(content.length(), start + UPPER_CASE_CHARS);
            if (end < content.length() && Character.isLowSurrogate(content.charAt(end))) {
                end++;
            }
            upper.append(content.substring(start, end).toUpperCase(Locale.ROOT));
        }
        return upper.toString();
    }

    private boolean isIn(byte @Nullable [] bytes) {
        for (int start = 0; bytes != null && start < bytes.length; start += WINDOW_BYTES) {
            int length = Math.min(bytes.length - start, WINDOW_BYTES + BYTES_PER_CHAR_MAX * text.length());
            if (isIn(new String(bytes, start, length, StandardCharsets.UTF_8))) {
                return true;
            }
        }
        return false;
    }
}
