// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks;

import io.tidemark.benchmarks.load.MirrorPair;
import io.tidemark.benchmarks.load.MirrorScenario;
import io.tidemark.benchmarks.peer.MirrorMakerPair;
import io.tidemark.benchmarks.peer.SystemOptions;
import io.tidemark.benchmarks.peer.TidemarkMirrorPair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code benchmarks mirror}. */
@Command(
        name = "mirror",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Compare mirroring with MirrorMaker 2, and print a Markdown table.")
final class MirrorCommand implements Callable<Integer> {
    enum Contender {
        TIDEMARK,
        MIRRORMAKER
    }

    @Option(names = "--systems", split = ",", defaultValue = "tidemark,mirrormaker", description = "Systems, in order.")
    private List<Contender> systems = new ArrayList<>();

    @Option(
            names = "--backlog-mb",
            defaultValue = "800",
            description = "What each round copies. It needs twice that on disk.")
    private long backlogMb;

    @Option(
            names = "--rounds",
            defaultValue = "1",
            description = "Rounds without and with delay, after one of warm-up.")
    private int rounds;

    @Option(names = "--steady-s", defaultValue = "10", description = "Seconds at half load.")
    private int steadySeconds;

    @Option(names = "--mirrormaker", paramLabel = "KEY=VALUE", description = "Override a MirrorMaker property.")
    private Map<String, String> overrides = new TreeMap<>();

    @Option(names = "--work", paramLabel = "DIR", description = "Data and fetched libraries go here.")
    private Path work = Path.of("benchmarks", "target", "compare");

    @Option(names = "--heap", description = "Heap of each process.")
    private String heap = "1g";

    @Option(names = "--profile", paramLabel = "DIR", description = "Leave a flame graph of each Tidemark node here.")
    private @Nullable Path profile;

    @Option(names = "--keep-page-cache", description = "Do not fill the page cache first. Faster, but less repeatable.")
    private boolean keepPageCache;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (backlogMb < 1 || rounds < 1 || steadySeconds < 1) {
            System.err.println("--backlog-mb, --rounds and --steady-s must be at least 1");
            return CommandLine.ExitCode.USAGE;
        }
        SystemOptions options = new SystemOptions(Files.createDirectories(work.toAbsolutePath()), heap, profile);
        Map<Contender, Map<String, Double>> results = new TreeMap<>();
        for (Contender system : systems) {
            if (!keepPageCache) {
                FullPageCache.of(work).fill();
            }
            try (MirrorPair pair = system == Contender.TIDEMARK
                    ? new TidemarkMirrorPair(options)
                    : new MirrorMakerPair(options, overrides)) {
                pair.start();
                results.put(
                        system,
                        new MirrorScenario(pair, backlogMb, line -> System.err.println(system + " " + line))
                                .run(rounds, Duration.ofSeconds(steadySeconds)));
            }
        }
        print(
                results.getOrDefault(Contender.TIDEMARK, Map.of()),
                results.getOrDefault(Contender.MIRRORMAKER, Map.of()));
        MachineFacts.collect().forEach((name, value) -> System.out.println("- " + name + ": " + value));
        return 0;
    }

    private static void print(Map<String, Double> ours, Map<String, Double> theirs) {
        System.out.println("| Figure | Tidemark | MirrorMaker 2 | Ratio |\n|---|---|---|---|");
        for (String name : (ours.isEmpty() ? theirs : ours).keySet()) {
            double left = ours.getOrDefault(name, Double.NaN);
            double right = theirs.getOrDefault(name, Double.NaN);
            System.out.println(
                    String.format(Locale.ROOT, "| %s | %.2f | %.2f | %.2f |", name, left, right, left / right)
                            .replace("NaN", "-"));
        }
        System.out.println();
    }
}
