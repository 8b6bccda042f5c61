// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.group;

import com.google.re2j.PatternSyntaxException;
import io.tidemark.engine.group.CostlyRegexException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.InvalidRegularExpression;

/** Compiles the RE2 expression of a subscription or a listing. RE2/J matches in linear time, but does not limit the size of its program. */
public final class TopicRegex {
    private static final int EXPANDED_MAX = 2_000;
    private static final int MATCHING_MAX_MS = 1_000;
    // RE2/J recurses into groups and optional repetitions. These two keep it well within the smallest thread stack.
    private static final int GROUPS_MAX = 100;
    private static final int REPETITION_CHARS = 7;

    private static final Pattern COUNT = Pattern.compile("(\\)|\\\\E)?\\{(\\d{1,9})(?:,(\\d{1,9})?)?}");

    private TopicRegex() {}

    /**
     * Returns a test that matches whole topic names, or throws {@link InvalidRegularExpression}. The test is for one pass over the
     * topics on the calling thread. All groups share that thread, so the pass has a limit on its CPU time.
     */
    public static Predicate<String> compile(String regex) {
        return compile(regex, ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime);
    }

    static Predicate<String> compile(String regex, LongSupplier cpuNanos) {
        Predicate<String> matches = parse(regex);
        long limitNanos = cpuNanos.getAsLong() + TimeUnit.MILLISECONDS.toNanos(MATCHING_MAX_MS);
        return topic -> {
            if (cpuNanos.getAsLong() > limitNanos) {
                throw new CostlyRegexException("matching the regex against all topics takes more than "
                        + MATCHING_MAX_MS + " ms of CPU time; start it with a literal prefix or subscribe by name");
            }
            return matches.test(topic);
        };
    }

    private static Predicate<String> parse(String regex) {
        if (regex.length() > EXPANDED_MAX || expandedLength(regex) > EXPANDED_MAX) {
            throw new InvalidRegularExpression("the regex may expand to more than " + EXPANDED_MAX
                    + " characters; shorten it or replace counts such as {100} with +");
        }
        if (regex.chars().filter(character -> character == '(').count() > GROUPS_MAX) {
            throw new InvalidRegularExpression("the regex has more than " + GROUPS_MAX + " groups; simplify it");
        }
        // RE2/J's case folding does not terminate for some code points.
        if (regex.contains("\\x{") || !StandardCharsets.US_ASCII.newEncoder().canEncode(regex)) {
            throw new InvalidRegularExpression(
                    "topic names are ASCII; remove other characters and \\x{...} from the regex");
        }
        try {
            return com.google.re2j.Pattern.compile(regex)::matches;
        } catch (PatternSyntaxException invalid) {
            throw new InvalidRegularExpression("the regex is not valid RE2 syntax: " + invalid.getMessage());
        }
    }

    /** An upper bound: a count after a group is taken to repeat everything before it. */
    private static double expandedLength(String regex) {
        double length = 0;
        int end = 0;
        Matcher count = COUNT.matcher(regex);
        while (count.find()) {
            int times = Math.max(1, Integer.parseInt(count.group(count.group(3) == null ? 2 : 3)));
            length += count.start() - end;
            length = count.group(1) == null
                    ? length + (double) REPETITION_CHARS * times
                    : (length + REPETITION_CHARS) * times;
            end = count.end();
        }
        return length + regex.length() - end;
    }
}
