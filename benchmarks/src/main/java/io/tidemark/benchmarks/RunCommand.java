// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks;

import io.tidemark.benchmarks.load.LogSystem;
import io.tidemark.benchmarks.load.Visit;
import io.tidemark.benchmarks.peer.Systems;
import io.tidemark.benchmarks.turns.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The load generator of one system, which {@code compare} starts. */
@Command(
        name = "run",
        hidden = true,
        description = "Start one system, and take the turns that standard input requests.")
final class RunCommand implements Callable<Integer> {
    @Mixin
    private RunOptions options = new RunOptions();

    @Option(names = "--system", required = true, description = "The system.")
    private String system = "";

    @Option(names = "--pair", description = "Which repetition this is.", defaultValue = "1")
    private int pair;

    @Option(names = "--worker-data", required = true, description = "The directory of the cluster.")
    private Path data = Path.of("");

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (LogSystem opened = Systems.open(system, options.system(data))) {
            Visit visit = new Visit(opened, pair, options.times(), options.resultFile(), System.out::println);
            new Worker(opened, visit, options.times()).serve();
        }
        return 0;
    }
}
