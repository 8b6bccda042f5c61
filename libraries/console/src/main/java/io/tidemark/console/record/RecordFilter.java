// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record;

import com.google.gson.JsonPrimitive;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.console.schema.Decoding;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What a search requires of a record's content. An empty condition matches every record. */
final class RecordFilter {
    /** A large value is searched in pieces, so that it is never copied whole. */
    static final int WINDOW_BYTES = 65_536;

    /** The longest form of a char is its JSON escape. */
    private static final int BYTES_PER_CHAR_MAX = 6;

    private static final String SHORT_ESCAPES = "\"\\/bfnrt";
    private static final String SHORT_ESCAPED = "\"\\/\b\f\n\r\t";

    private static final int UPPER_CASE_CHARS = 64;

    /** How much white space a match may have where it spans two pieces. */
    private static final int SPACE_BYTES_MAX = 4_096;

    /** A first quote that is followed by punctuation closes a string. */
    private static final Pattern STARTS_IN_STRING = Pattern.compile("[^\"]*+\"\\s*+[:,}\\]]");

    private final @Nullable Pattern keyTokens;
    private final @Nullable Pattern textTokens;
    private final String key;
    private final String keyJson;
    private final byte[] keyBytes;
    private final String text;

    /**
     * @param key the whole key: as text, as a big-endian integer of four or eight bytes, or as its decoded JSON
     * @param text a part of the key, the value or a header, raw or decoded, in any letter case, with or without JSON escapes
     */
    RecordFilter(String key, String text) {
        this.key = key;
        this.keyJson = new JsonPrimitive(key).toString();
        this.keyBytes = key.getBytes(StandardCharsets.UTF_8);
        this.text = upperCase(text);
        this.keyTokens = tokens(key);
        this.textTokens = tokens(this.text);
    }

    /** Matches a piece of JSON with any white space around the punctuation outside its strings. Null for other text. */
    private static @Nullable Pattern tokens(String piece) {
        if (piece.chars().noneMatch(c -> "\"{}[]".indexOf(c) >= 0)) {
            return null;
        }
        List<String> tokens = new ArrayList<>();
        StringBuilder token = new StringBuilder();
        boolean inString = STARTS_IN_STRING.matcher(piece).lookingAt();
        boolean isEscaped = false;
        for (int at = 0; at < piece.length(); at++) {
            char c = piece.charAt(at);
            if (!inString && "{}[],:".indexOf(c) >= 0) {
                tokens.add(token.toString().strip());
                tokens.add(String.valueOf(c));
                token.setLength(0);
            } else {
                token.append(c);
                inString ^= c == '"' && !isEscaped;
            }
            isEscaped = c == '\\' && !isEscaped;
        }
        tokens.add(inString ? token.toString().stripLeading() : token.toString().strip());
        return Pattern.compile(tokens.stream()
                .filter(each -> !each.isEmpty())
                .map(Pattern::quote)
                .collect(Collectors.joining("\\s*+")));
    }

    private boolean isKey(@Nullable String json) {
        return json != null && keyTokens != null && keyTokens.matcher(json).matches();
    }

    private boolean contains(String content) {
        String upper = upperCase(content);
        return upper.contains(text)
                || (textTokens != null && textTokens.matcher(upper).find());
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
        } else if (decoded != null
                && (key.equals(decoded.json()) || keyJson.equals(decoded.json()) || isKey(decoded.json()))) {
            return true;
        } else if (keyTokens != null && bytes != null && bytes.length <= WINDOW_BYTES) {
            return isKey(new String(bytes, StandardCharsets.UTF_8));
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
        return content != null && (contains(content) || (content.indexOf('\\') >= 0 && contains(unescape(content))));
    }

    /** A JSON parser would not do: the content may be a piece of a document, or text that only contains one. */
    private static String unescape(String content) {
        StringBuilder plain = new StringBuilder(content.length());
        for (int at = 0; at < content.length(); ) {
            boolean isEscape = content.charAt(at) == '\\' && at + 1 < content.length();
            int kind = isEscape ? SHORT_ESCAPES.indexOf(content.charAt(at + 1)) : -1;
            if (kind >= 0) {
                plain.append(SHORT_ESCAPED.charAt(kind));
                at += 2;
            } else if (isEscape && isCodeUnit(content, at)) {
                plain.append((char) HexFormat.fromHexDigits(content, at + 2, at + BYTES_PER_CHAR_MAX));
                at += BYTES_PER_CHAR_MAX;
            } else {
                plain.append(content.charAt(at++));
            }
        }
        return plain.toString();
    }

    private static boolean isCodeUnit(String content, int at) {
        int end = at + BYTES_PER_CHAR_MAX;
        return end <= content.length()
                && content.charAt(at + 1) == 'u'
                && content.substring(at + 2, end).chars().allMatch(HexFormat::isHexDigit);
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
            int length =
                    Math.min(bytes.length - start, WINDOW_BYTES + SPACE_BYTES_MAX + BYTES_PER_CHAR_MAX * text.length());
            if (isIn(new String(bytes, start, length, StandardCharsets.UTF_8))) {
                return true;
            }
        }
        return false;
    }
}
