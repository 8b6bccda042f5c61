// SPDX-License-Identifier: Apache-2.0
package io.tidemark.text;

import java.util.HexFormat;
import java.util.regex.Pattern;

/** Escapes control characters, so that text chosen by a client can neither add lines nor control a terminal. */
public final class ControlCharacters {
    private static final Pattern CONTROL =
            Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202A}-\\x{202E}\\x{2066}-\\x{2069}&&[^\\n\\t]]");

    private ControlCharacters() {}

    /** Returns text that stays on one line and in one column. */
    public static String escape(String text) {
        return escapeKeepingLines(text).replace("\n", "\\n").replace("\t", "\\t");
    }

    /** Keeps newlines and tabs. The escapes are valid in JSON strings. */
    public static String escapeKeepingLines(String text) {
        return CONTROL.matcher(text)
                .replaceAll(match ->
                        "\\\\u" + HexFormat.of().toHexDigits(match.group().charAt(0)));
    }
}
