// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.turns;

import io.tidemark.benchmarks.report.RunResult;
import java.io.IOException;
import java.util.concurrent.TimeoutException;

/** The running systems, of which one at a time is under load. A {@link TimeoutException} means that the time limit has passed. */
interface Clusters {
    /** The metric for the JIT compilers' share of the CPU time that a system and its clients used in a turn. */
    String COMPILER_PERCENT = "turnCompilerPercent";

    /** Starts a system unless it is running. */
    void start(String system) throws IOException, InterruptedException, TimeoutException;

    void startProfiles() throws IOException, InterruptedException, TimeoutException;

    /** Runs a scenario once and waits for the work that it deferred. */
    RunResult turn(String system, String scenario, int pair) throws IOException, InterruptedException, TimeoutException;

    double secondsLeft();
}
