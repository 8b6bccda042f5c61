// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload;

import io.tidemark.chaos.overload.shares.Protocol;
import io.tidemark.chaos.overload.shares.ShareRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code chaos overload} command. */
@Command(
        name = "overload",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Overload real nodes. Exits with 1 if a node exits or is fenced, or a well-behaved client fails.")
public final class Overload implements Callable<Integer> {
    private static final double MAX_FACTOR = 100;
    private static final int MAX_FILL_SECONDS = 600;

    @Option(names = "--home", description = "directory of the distribution (${DEFAULT-VALUE})")
    private Path home = Path.of("cli", "target", "tidemark");

    @Option(names = "--dir", description = "directory for the nodes' files (${DEFAULT-VALUE})")
    private Path directory = Path.of("target", "overload");

    @Option(names = "--load", split = ",", description = "loads to run (${DEFAULT-VALUE})")
    private List<String> names = new ArrayList<>(knownNames());

    @Option(names = "--profile", split = ",", description = "memory profiles: small, server (both)")
    private List<OverloadRun.Profile> profiles = new ArrayList<>(List.of(OverloadRun.Profile.values()));

    @Option(names = "--backlog", description = "factor on the amount of stored data (${DEFAULT-VALUE})")
    private double backlog = 1;

    @Option(names = "--clients", description = "factor on the number of clients (${DEFAULT-VALUE})")
    private double clients = 1;

    @Option(names = "--shares", description = "run only the cases in which a greedy caller competes with a tenant")
    private boolean onlyShares;

    @Option(names = "--protocol", split = ",", description = "protocols of those cases: grpc, kafka (both)")
    private List<Protocol> protocols = new ArrayList<>(List.of(Protocol.values()));

    @Option(
            names = "--fill-time",
            paramLabel = "SECONDS",
            description = "longest wait of such a case for its limit (${DEFAULT-VALUE})")
    private int fillSeconds = 60;

    private Overload() {}

    /** Runs the command. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Overload())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        if (!knownNames().containsAll(names)) {
            System.err.println("error: --load must be among " + knownNames());
            return CommandLine.ExitCode.USAGE;
        }
        if (!(Math.min(backlog, clients) > 0 && Math.max(backlog, clients) <= MAX_FACTOR)) {
            System.err.println("error: --backlog and --clients must be above 0 and at most " + MAX_FACTOR);
            return CommandLine.ExitCode.USAGE;
        }
        if (fillSeconds < 1 || fillSeconds > MAX_FILL_SECONDS) {
            System.err.println("error: --fill-time must be 1 to " + MAX_FILL_SECONDS);
            return CommandLine.ExitCode.USAGE;
        }
        boolean passed = true;
        for (OverloadRun.Profile profile : profiles) {
            for (Load load : Load.ALL) {
                if (!onlyShares && names.contains(load.name())) {
                    passed &= run(load, profile);
                }
            }
            passed &= new ShareReport(home, directory, profile, Duration.ofSeconds(fillSeconds)).run(names, protocols);
        }
        return passed ? 0 : 1;
    }

    private boolean run(Load load, OverloadRun.Profile profile) throws IOException {
        Path files = Files.createTempDirectory(Files.createDirectories(directory), load.name() + "-");
        try (OverloadRun run = new OverloadRun(home, files, load.nodeCount(), profile)) {
            OverloadRun.Result result = run.apply(load, new Scale(clients, backlog));
            String verdict = result.failures().isEmpty()
                    ? "passed; slowest canary write "
                            + Objects.requireNonNull(result.slowestWrite()).toMillis() + " ms"
                    : "FAILED: " + String.join("; ", result.failures()) + "; node logs are in " + files;
            System.out.printf(
                    Locale.ROOT,
                    "%-18s %-6s %4d s  %s%n",
                    load.name(),
                    profile,
                    result.elapsed().toSeconds(),
                    verdict);
            return result.failures().isEmpty();
        }
    }

    private static List<String> knownNames() {
        return Stream.concat(Load.ALL.stream().map(Load::name), ShareRun.names(Protocol.GRPC).stream())
                .toList();
    }
}
