// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The start of a key, value or header: {@code text} for UTF-8 without control characters, otherwise {@code hex}.
 *
 * @param size the full length in bytes
 */
record Payload(
        int size,
        boolean truncated,
        @Nullable String text,
        @Nullable String hex) {
    static @Nullable Payload of(byte @Nullable [] bytes, int bytesMax) {
        if (bytes == null) {
            return null;
        }
        int kept = Math.min(bytes.length, bytesMax);
        boolean truncated = kept < bytes.length;
        CharBuffer text = CharBuffer.allocate(kept);
        // Truncation may split a character, which is an error only at the true end of the input.
        boolean isUtf8 = !StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes, 0, kept), text, !truncated)
                .isError();
        text.flip();
        return isUtf8 && text.chars().noneMatch(Payload::isControl)
                ? new Payload(bytes.length, truncated, text.toString(), null)
                : new Payload(bytes.length, truncated, null, HexFormat.of().formatHex(bytes, 0, kept));
    }

    private static boolean isControl(int c) {
        return Character.isISOControl(c) && c != '\t' && c != '\n' && c != '\r';
    }
}
