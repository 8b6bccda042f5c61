// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks;

import io.tidemark.benchmarks.load.LogSystem;
import io.tidemark.benchmarks.load.Visit;
import io.tidemark.benchmarks.peer.Systems;
import io.tidemark.benchmarks.turns.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code benchmarks run}: one visit to one system. */
@Command(name = "run", description = "Start one system, run scenarios on it, end it.")
final class RunCommand implements Callable<Integer> {
    @Mixin
    private RunOptions options = new RunOptions();

    @Option(
            names = "--system",
            required = true,
            description =
                    "tidemark, tidemark-kafka, kafka or kafka-tuned; the first two also with -release, and the first three with -tls.")
    private String system = "";

    @Option(names = "--pair", description = "Which repetition this is.", defaultValue = "1")
    private int pair;

    @Option(
            names = "--worker-data",
            hidden = true,
            description = "Take turns for a suite, with the cluster in this directory.")
    private @Nullable Path workerData;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (workerData == null) {
            options.fillPageCache();
        }
        try (LogSystem opened =
                Systems.open(system, options.system(workerData == null ? options.work() : workerData))) {
            Visit visit = new Visit(opened, pair, options.times(), options.resultFile(), System.out::println);
            if (workerData == null) {
                visit.run(options.scenarios());
            } else {
                new Worker(opened, visit, options.times()).serve();
            }
        }
        return 0;
    }
}
