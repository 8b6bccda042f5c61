// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import java.util.Optional;
import java.util.regex.Pattern;

/** Matches names against regular expressions, with a bound on backtracking. */
public final class BoundedMatch {
    private static final int STEPS_MAX = 1_000_000;

    /** An operator takes up to three frames, so a match stays within about 300 KiB of stack even in the interpreter. */
    private static final int DEPTH_MAX = 1_000;

    /** The end of a group that may be repeated. Spaces, comments and empty quotations can precede its quantifier. */
    private static final Pattern LOOP_END = Pattern.compile("\\)(?:[*+{#]|\\\\Q|[^!-~])");

    private BoundedMatch() {}

    /**
     * Whether the whole name matches; empty if the expression is invalid or too expensive. The result does not depend on the
     * caller's stack, so a replicated decision can use it.
     */
    static Optional<Boolean> decide(String expression, String name) {
        if (depth(expression, name.length()) > DEPTH_MAX) {
            return Optional.empty();
        }
        try {
            return Optional.of(matches(Pattern.compile(expression), name));
        } catch (IllegalArgumentException | IllegalStateException undecided) {
            return Optional.empty();
        }
    }

    /**
     * Estimates from above how many operators the matcher has on its stack. It recurses for each one that it passes, and passes
     * them again in each round of a repeated group. Alternatives and runs of plain characters add nothing, except in a class.
     */
    private static long depth(String expression, int nameLength) {
        long operators = expression
                .replace("\\.", "")
                .chars()
                .filter(each -> each > '~' || (!Character.isLetterOrDigit(each) && "_-|".indexOf(each) < 0))
                .count();
        long rounds = 1 + LOOP_END.matcher(expression).results().count() * (nameLength + 1);
        return operators * rounds + (expression.contains("[") ? expression.length() / 2 : 0);
    }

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
