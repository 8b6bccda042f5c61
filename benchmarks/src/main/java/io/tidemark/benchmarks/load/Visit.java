// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import io.tidemark.benchmarks.report.ResultFile;
import io.tidemark.benchmarks.report.RunResult;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Measures a system's start and its idle memory, before its first turn. */
public final class Visit {
    private static final String COLD_START = "cold-start";
    private static final String IDLE_MEMORY = "idle-memory";

    private final LogSystem system;
    private final int pair;
    private final RunTimes times;
    private final ResultFile results;
    private final Consumer<String> progress;

    /**
     * A visit.
     *
     * @param pair which repetition it is, from 1
     * @param progress hears one line for each step
     */
    public Visit(LogSystem system, int pair, RunTimes times, ResultFile results, Consumer<String> progress) {
        this.system = system;
        this.pair = pair;
        this.times = times;
        this.results = results;
        this.progress = progress;
    }

    /** Starts the system and records its startup time and idle memory. */
    public void start() throws IOException, InterruptedException {
        Scenario.Outcome outcome = Scenario.Outcome.empty();
        long startNanos = System.nanoTime();
        system.start();
        system.createTopic(new TopicSpec("first", 1), RunTimes.LIMIT);
        outcome.metrics().put("firstTopicMs", (System.nanoTime() - startNanos) / 1e6);
        report(COLD_START, outcome);
        Scenario.Outcome idle = Scenario.Outcome.empty();
        ResourceUse before = ResourceUse.of(system.nodes());
        TimeUnit.NANOSECONDS.sleep(times.idle().toNanos());
        ResourceUse after = ResourceUse.of(system.nodes());
        idle.metrics().put("residentMb", after.residentMb());
        idle.metrics().put("anonymousMb", after.anonymousMb());
        idle.metrics()
                .put(
                        "cpuPercent",
                        (after.cpuSeconds() - before.cpuSeconds())
                                * 1e11
                                / times.idle().toNanos());
        report(IDLE_MEMORY, idle);
    }

    private void report(String scenario, Scenario.Outcome outcome) throws IOException {
        results.append(
                new RunResult(system.name(), scenario, pair, outcome.metrics(), outcome.settings(), outcome.curves()));
        progress.accept(system.name() + " " + pair + " " + scenario + " " + outcome.metrics());
    }
}
