// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.metadata.image.BoundedMatch;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Selects names by regular expressions, with a bound on backtracking. An empty list selects every name. */
public final class NameFilter {
    private static final int BLIND_PATHS_MAX = 1_000;

    /** A quantifier, unless it clearly follows something that reads a character. */
    private static final Pattern BLIND_QUANTIFIER = Pattern.compile(
            "(?<![.\\]_-]|\\\\[dwsp]|(?<!\\\\)[a-zA-Z])(?:(?<!\\()[?*+]|\\{(?:\\d+,)?(\\d{1,9}),?}|\\{)");

    /** An alternative, unless it clearly begins by reading a character. */
    private static final Pattern BLIND_ALTERNATIVE = Pattern.compile("\\|(?![\\w.-][\\w.|)-])");

    private final List<Pattern> patterns;

    /** Compiles the expressions; throws {@link LinkException} if one is invalid. */
    public NameFilter(List<String> expressions) {
        try {
            this.patterns = expressions.stream().map(NameFilter::compile).toList();
        } catch (PatternSyntaxException invalid) {
            throw new LinkException("\"" + invalid.getPattern() + "\" is not a regular expression: "
                    + invalid.getDescription() + "; use .* to match any text");
        }
    }

    private static Pattern compile(String expression) {
        Pattern pattern = Pattern.compile(expression);
        Links.require(
                blindPaths(expression) <= BLIND_PATHS_MAX,
                "the expression \"" + expression
                        + "\" is too complex; use several expressions, with fewer optional or repeated groups");
        return pattern;
    }

    /** Estimates from above the paths that the matcher can try without reading a character, which {@link BoundedMatch} cannot count. */
    private static double blindPaths(String expression) {
        double alternatives =
                (double) BLIND_ALTERNATIVE.matcher(expression).results().count();
        double groups =
                1.0 + (double) expression.chars().filter(each -> each == '(').count();
        double paths = Math.pow(1 + alternatives / groups, groups);
        Matcher quantifier = BLIND_QUANTIFIER.matcher(expression);
        while (quantifier.find()) {
            if (quantifier.group().equals("{")) {
                return Double.POSITIVE_INFINITY;
            }
            paths = quantifier.group(1) == null ? 2 * paths : paths * (1 + Integer.parseInt(quantifier.group(1)));
        }
        return paths;
    }

    /** Whether an expression matches the whole name. */
    public boolean selects(String name) {
        return patterns.isEmpty() || matchesAny(name);
    }

    boolean matchesAny(String name) {
        return patterns.stream().anyMatch(pattern -> matches(pattern, name));
    }

    private static boolean matches(Pattern pattern, String name) {
        try {
            return BoundedMatch.matches(pattern, name);
        } catch (IllegalStateException | StackOverflowError exhausted) {
            throw new LinkException("the expression \"" + pattern + "\" is too expensive to match against \"" + name
                    + "\"; create the mirror with a simpler one");
        }
    }
}
