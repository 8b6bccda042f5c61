// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import io.tidemark.text.ControlCharacters;

/** Escapes control characters, so that a name chosen by a client can neither add lines nor control the terminal. */
public final class Printable {
    private Printable() {}

    /** Returns text that stays on one line and in one column. */
    public static String inline(String text) {
        return ControlCharacters.escape(text);
    }

    /** Keeps newlines and tabs. The escapes are valid in JSON strings. */
    static String lines(String text) {
        return ControlCharacters.escapeKeepingLines(text);
    }
}
