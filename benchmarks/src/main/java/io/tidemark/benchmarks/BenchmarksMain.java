// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks;

import io.tidemark.benchmarks.aged.RestoreCostBenchmark;
import io.tidemark.benchmarks.backup.BackupBenchmark;
import io.tidemark.benchmarks.micro.AclCost;
import io.tidemark.benchmarks.peer.DevStart;
import io.tidemark.benchmarks.peer.ManyPartitions;
import io.tidemark.benchmarks.peer.QuietPartitions;
import io.tidemark.benchmarks.peer.TransactionBenchmark;
import java.util.List;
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
            LimitsCommand.class,
            BackupBenchmark.class,
            RestoreCostBenchmark.class,
            LogCommand.class,
            LogFillCommand.class,
            MirrorCommand.class,
            SwitchesCommand.class,
            QuietPartitions.class,
            DevStart.class,
            ManyPartitions.class,
            TransactionBenchmark.class,
            TlsCommand.class,
            AclCost.class
        })
public final class BenchmarksMain {
    private BenchmarksMain() {}

    /** Runs a command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        // The same settings as a node's launcher.
        for (String part : List.of("analytics", "announcer", "disk.monitor")) {
            System.setProperty("chronicle." + part + ".disable", "true");
        }
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return new CommandLine(new BenchmarksMain()).setCaseInsensitiveEnumValuesAllowed(true);
    }
}
