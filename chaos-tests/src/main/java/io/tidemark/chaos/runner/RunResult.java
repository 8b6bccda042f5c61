// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.runner;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The outcome of one run, as it is saved.
 *
 * @param commit commit of the sources
 * @param seed seed of the run
 * @param name what the run exercised, such as a row of the fault matrix or a load
 * @param command the command that repeats the run
 * @param word {@link #GOOD}, {@link #ANOMALIES}, {@link #INVALID} or {@link #BROKEN}
 * @param reasons the violated properties, and then why the run proves nothing
 * @param counts the workload's own figures, which the summary adds up
 * @param seconds duration of the whole run
 * @param folder the run's directory
 */
public record RunResult(
        String commit,
        long seed,
        String name,
        String command,
        String word,
        List<String> reasons,
        Map<String, Long> counts,
        long seconds,
        String folder) {
    /** No property was violated, and enough happened to show it. */
    public static final String GOOD = "good";

    /** A property was violated, whatever else happened. */
    public static final String ANOMALIES = "anomalies";

    /** Too little happened to prove anything. */
    public static final String INVALID = "invalid";

    /** The run ended with an exception. */
    public static final String BROKEN = "broken off";

    /** Whether the run passed. */
    public boolean isGood() {
        return word.equals(GOOD);
    }

    /** Whether the run shows something about the product, good or bad. */
    public boolean isConclusive() {
        return isGood() || word.equals(ANOMALIES);
    }

    String line() {
        String line = String.format(Locale.ROOT, "seed %d, %s, %d s: %s", seed, name, seconds, word);
        return isGood() ? line : line + " " + reasons + "; see " + folder;
    }
}
