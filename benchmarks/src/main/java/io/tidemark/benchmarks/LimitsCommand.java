// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks;

import io.tidemark.benchmarks.load.PhysicalLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code benchmarks limits}: measures the hardware limits. */
@Command(name = "limits", description = "Measure memory copy, loopback, file write, fsync and bare replication.")
final class LimitsCommand implements Callable<Integer> {
    @Option(names = "--work", paramLabel = "DIR", description = "Files go here.")
    private Path work = Path.of("benchmarks", "target", "compare");

    @Override
    public Integer call() throws IOException, InterruptedException {
        FullPageCache.of(work).fill();
        PhysicalLimits limits = new PhysicalLimits(work);
        SortedMap<String, Double> metrics = limits.measureReplication();
        metrics.putAll(limits.measure());
        metrics.forEach((name, value) -> System.out.println(name + " " + value));
        return 0;
    }
}
