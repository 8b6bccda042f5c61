// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.schema;

import java.io.Writer;

/** Collects decoded text. A few bytes can stand for any number of values, so it is limited as it is written. */
final class LimitedText extends Writer {
    static final int CHARS_MAX = 4_000_000;

    private final StringBuilder text = new StringBuilder();

    @Override
    public void write(char[] chars, int start, int length) throws UndecodableException {
        if (length > CHARS_MAX - text.length()) {
            throw new UndecodableException("its JSON is longer than " + CHARS_MAX + " characters");
        }
        text.append(chars, start, length);
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}

    @Override
    public String toString() {
        return text.toString();
    }
}
