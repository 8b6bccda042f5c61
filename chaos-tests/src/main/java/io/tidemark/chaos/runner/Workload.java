// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.runner;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;

/** A subcommand of {@code chaos-tests/chaos}. Picocli's annotations on the class declare its name and its own options. */
public interface Workload {
    /** Calls {@link Runner#run} once for each run of the runner's current seed. */
    void run(Runner runner) throws IOException, InterruptedException;

    /**
     * Checks the options before anything starts.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    default void validate() {}

    /** The default of {@code --runs}. */
    default int defaultRuns() {
        return 1;
    }

    /** The default of {@code --seed}. */
    default long defaultSeed() {
        return new SecureRandom().nextInt(Integer.MAX_VALUE);
    }

    /** Whether a conclusive result of the same command on the same commit replaces a run, so that a long search resumes. */
    default boolean resumes() {
        return false;
    }

    /** Whether the command exits with code 0, given at least one result. */
    default boolean passes(List<RunResult> results) {
        return results.stream().allMatch(RunResult::isGood);
    }
}
