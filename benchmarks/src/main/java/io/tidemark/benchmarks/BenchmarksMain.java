// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks;

import io.tidemark.benchmarks.backup.BackupBenchmark;
import io.tidemark.benchmarks.backup.RepairBenchmark;
import io.tidemark.benchmarks.peer.DevStart;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code java -jar benchmarks.jar}. */
@Command(
        name = "benchmarks",
        description = "Loads on whole clusters, compared with Apache Kafka.",
        mixinStandardHelpOptions = true,
        scope = CommandLine.ScopeType.INHERIT,
        subcommands = {
            CompareCommand.class,
            RunCommand.class,
            ReportCommand.class,
            BackupBenchmark.class,
            RepairBenchmark.class,
            MirrorCommand.class,
            SitesCommand.class,
            DevStart.class
        })
public final class BenchmarksMain {
    private BenchmarksMain() {}

    /** Runs a command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return new CommandLine(new BenchmarksMain()).setCaseInsensitiveEnumValuesAllowed(true);
    }
}
