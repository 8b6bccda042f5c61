// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Selects names by regular expressions, with a bound on backtracking. An empty list selects every name. */
public final class NameFilter {
    private static final int STEPS_MAX = 1_000_000;

    private final List<Pattern> patterns;

    /** Compiles the expressions; throws {@link LinkException} if one is invalid. */
    public NameFilter(List<String> expressions) {
        try {
            this.patterns = expressions.stream().map(Pattern::compile).toList();
        } catch (PatternSyntaxException invalid) {
            throw new LinkException("\"" + invalid.getPattern() + "\" is not a regular expression: "
                    + invalid.getDescription() + "; use .* to match any text");
        }
    }

    /** Whether an expression matches the whole name. */
    public boolean selects(String name) {
        return patterns.isEmpty() || patterns.stream().anyMatch(pattern -> matches(pattern, name));
    }

    private static boolean matches(Pattern pattern, String name) {
        try {
            return pattern.matcher(new CountedText(name)).matches();
        } catch (IllegalStateException | StackOverflowError exhausted) {
            throw new LinkException("the expression \"" + pattern + "\" is too expensive to match against \"" + name
                    + "\"; create the mirror with a simpler one");
        }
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
