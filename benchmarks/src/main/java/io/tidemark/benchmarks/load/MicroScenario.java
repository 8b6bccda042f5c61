// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.util.List;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/** One method of {@code LogBenchmark} for each system, in a JVM that JMH forks. The nodes are idle meanwhile. */
record MicroScenario(String name, String tidemarkMethod, String kafkaMethod) implements Scenario {
    private static final List<Integer> BATCH_KIB = List.of(1, 16, 256);
    private static final int ITERATIONS = 5;

    /** JMH runs this build's log, whichever distribution the nodes run. */
    @Override
    public boolean runsOn(String system) {
        return !system.endsWith("-release") && !system.endsWith("-tls");
    }

    @Override
    public boolean hasOwnCluster() {
        return true;
    }

    @Override
    public Timing timing() {
        return Timing.longTurns(40);
    }

    @Override
    public Outcome run(LogSystem system, RunTimes times) throws IOException {
        String method = "LogBenchmark." + (system.name().startsWith("tidemark") ? tidemarkMethod : kafkaMethod);
        Outcome outcome = Outcome.empty();
        outcome.note("benchmark", method);
        for (int kib : BATCH_KIB) {
            outcome.put("batch" + kib + "KibMicros", measure(method, kib, times).getScore());
        }
        return outcome;
    }

    private static Result<?> measure(String method, int kib, RunTimes times) throws IOException {
        // The warm-up and the measurement each get the measured time.
        TimeValue iteration = TimeValue.milliseconds(times.measured().toMillis() / ITERATIONS);
        try {
            return new Runner(new OptionsBuilder()
                            .include(method + "$")
                            .param("batchBytes", String.valueOf(kib << 10))
                            .warmupIterations(ITERATIONS)
                            .warmupTime(iteration)
                            .measurementIterations(ITERATIONS)
                            .measurementTime(iteration)
                            .shouldFailOnError(true)
                            .verbosity(VerboseMode.SILENT)
                            .build())
                    .runSingle()
                    .getPrimaryResult();
        } catch (RunnerException e) {
            throw new IOException(
                    "JMH failed to run " + method + "; run it with org.openjdk.jmh.Main to see its output", e);
        }
    }
}
