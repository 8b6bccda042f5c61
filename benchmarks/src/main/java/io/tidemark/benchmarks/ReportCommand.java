// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks;

import io.tidemark.benchmarks.report.Comparison;
import io.tidemark.benchmarks.report.HtmlPage;
import io.tidemark.benchmarks.report.MarkdownPage;
import io.tidemark.benchmarks.report.PageFacts;
import io.tidemark.benchmarks.report.RateChart;
import io.tidemark.benchmarks.report.ResultFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code benchmarks report}: pages from results. */
@Command(name = "report", description = "Make the pages from results of earlier runs.")
final class ReportCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "Results, JSON lines.")
    private Path results = Path.of("");

    @Option(
            names = "--markdown",
            paramLabel = "FILE",
            description = "Where the table goes; default beside the results.")
    private @Nullable Path markdown;

    @Option(names = "--html", paramLabel = "FILE", description = "Where the plots go; default beside the results.")
    private @Nullable Path html;

    @Option(names = "--profile", paramLabel = "DIR", description = "Flame graphs to link to.")
    private @Nullable Path profile;

    @Option(names = "--for-manual", description = "Leave out the results of tidemark-release.")
    private boolean forManual;

    @Override
    public Integer call() throws IOException {
        Path beside = results.toAbsolutePath().resolveSibling("report");
        Comparison comparison = new Comparison(new ResultFile(results).read());
        write(
                forManual ? comparison.forManual() : comparison,
                "java -jar benchmarks.jar report" + (forManual ? " --for-manual" : ""),
                markdown == null ? beside.resolveSibling("report.md") : markdown,
                html == null ? beside.resolveSibling("report.html") : html,
                profile);
        return 0;
    }

    /** @param profile the directory of the flame graphs; null for none */
    static void write(Comparison comparison, String command, Path markdown, Path html, @Nullable Path profile)
            throws IOException {
        Map<String, String> setup = MachineFacts.collect();
        setup.putAll(comparison.method());
        PageFacts facts = new PageFacts(command, setup, flameGraphs(profile, html));
        Files.writeString(markdown, new MarkdownPage(comparison, facts).text());
        Files.writeString(html, new HtmlPage(comparison, facts).text());
        Optional<String> chart = RateChart.of(comparison);
        if (chart.isPresent()) {
            Files.writeString(html.resolveSibling("rates.svg"), chart.get());
        }
        System.out.print(MarkdownPage.clientTables(comparison));
        System.out.println("wrote " + markdown + " and " + html);
    }

    private static List<String> flameGraphs(@Nullable Path directory, Path html) throws IOException {
        if (directory == null || Files.notExists(directory)) {
            return List.of();
        }
        Path from = html.toAbsolutePath().resolveSibling("");
        try (Stream<Path> found = Files.list(directory.toAbsolutePath())) {
            return found.filter(path -> path.toString().endsWith(".html") && !path.equals(html.toAbsolutePath()))
                    .map(path -> from.relativize(path).toString())
                    .sorted()
                    .toList();
        }
    }
}
