// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image.internal;

import java.util.regex.Pattern;

/** Matches names against regular expressions, with a bound on backtracking. */
public final class BoundedMatch {
    private static final int STEPS_MAX = 1_000_000;

    private BoundedMatch() {}

    /** Whether the whole name matches. Throws {@link IllegalStateException} if finding out takes too many steps. */
    public static boolean matches(Pattern pattern, String name) {
        return pattern.matcher(new CountedText(name)).matches();
    }

    private static final class CountedText implements CharSequence {
        private final String text;
        private int steps;

        CountedText(String text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            if (++steps > STEPS_MAX) {
                throw new IllegalStateException("too much backtracking");
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
