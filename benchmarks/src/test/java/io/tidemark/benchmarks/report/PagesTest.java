// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

class PagesTest {
    private static final String GOLDEN = "golden/report.md";
    private static final PageFacts FACTS = new PageFacts(
            "benchmarks compare", Map.of("processor", "a <fast> one"), List.of("../profile/cpu-tidemark-1.html"));

    private static final Comparison COMPARISON = new Comparison(List.of(
            ComparisonTest.run("tidemark", 1, 30),
            ComparisonTest.run("kafka", 1, 10),
            ComparisonTest.run("tidemark", 2, 36),
            ComparisonTest.run("kafka", 2, 24),
            latency("tidemark", 500),
            latency("kafka", 2_000),
            new RunResult(
                    "machine",
                    "physical-limits",
                    1,
                    new TreeMap<>(Map.of("memoryCopyMbPerSecond", 3_210.4)),
                    new TreeMap<>(),
                    new TreeMap<>())));

    @Test
    void theMarkdownPageShowsRatiosAndLimits() throws IOException {
        String page = new MarkdownPage(COMPARISON, FACTS).text();

        if (Boolean.getBoolean("golden.rewrite")) {
            Path golden = Path.of("src", "test", "resources", GOLDEN);
            Files.createDirectories(Objects.requireNonNull(golden.getParent()));
            Files.writeString(golden, page);
        }
        assertThat(page).isEqualTo(golden());
    }

    @Test
    void theManualsPagesLeaveOutTheRelease() {
        Comparison all = new Comparison(List.of(
                ComparisonTest.run("tidemark", 1, 5),
                ComparisonTest.run("kafka", 1, 10),
                ComparisonTest.run(Comparison.RELEASE, 1, 20),
                RunResult.method(Map.of("warm-up of tidemark-release", "9 s", "warm-up of kafka", "8 s")),
                RunResult.warning("fan-out was still compiling on tidemark-release, kafka"),
                RunResult.warning("fan-out failed on tidemark-release: timeout")));
        Comparison manual = all.forManual();

        assertThat(new HtmlPage(all, FACTS).text()).contains("Ratios to the release");
        assertThat(manual.method()).containsOnlyKeys("warm-up of kafka");
        assertThat(List.of(new MarkdownPage(manual, FACTS).text(), new HtmlPage(manual, FACTS).text()))
                .allSatisfy(page -> assertThat(page)
                        .contains("fan-out was still compiling on kafka", "0.50 (one pair)")
                        .doesNotContain("release", "timeout"));
    }

    @Test
    void theHtmlPageIsWholeAndSaysNothingUnescaped() {
        String page = new HtmlPage(COMPARISON, FACTS).text();

        assertThat(page)
                .startsWith("<!doctype html>")
                .contains("a &lt;fast&gt; one")
                .contains("<a href='../profile/cpu-tidemark-1.html'>cpu-tidemark-1.html</a>")
                .doesNotContain("<fast>")
                .doesNotContain("http-equiv")
                .doesNotContain("src=");
    }

    @Test
    void thePlotsAreWellFormed() {
        String ratios = RatioPlot.picture(COMPARISON.rows());
        String curves = LatencyPlot.picture(COMPARISON.of("latency-10k"), "ack");

        assertThatCode(() -> parse(ratios)).doesNotThrowAnyException();
        assertThatCode(() -> parse(curves)).doesNotThrowAnyException();
        assertThat(curves).contains("class='curve tidemark'").contains("class='curve kafka'");
    }

    @Test
    void theChartHasBarsInProportionForTheLoadsThatAllThreeRan() throws Exception {
        String chart = RateChart.of(new Comparison(List.of(
                        ComparisonTest.run(Comparison.OWN_KAFKA, 1, 20),
                        ComparisonTest.run("kafka", 1, 40),
                        ComparisonTest.run("kafka-flushed", 1, 10))))
                .orElseThrow();

        parse(chart);
        assertThat(chart)
                .containsSubsequence("16 KiB", "width='230.0'", "20", "width='460.0'", "40", "width='115.0'", "10")
                .doesNotContain("Transactions");
        assertThat(RateChart.of(COMPARISON)).isEmpty();
    }

    private static void parse(String svg) throws Exception {
        DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new InputSource(new StringReader(svg)));
    }

    private static RunResult latency(String system, double micros) {
        return new RunResult(
                system,
                "latency-10k",
                1,
                new TreeMap<>(Map.of("ackP50Micros", micros)),
                new TreeMap<>(Map.of("linger.ms", "0")),
                new TreeMap<>(Map.of(
                        "ack",
                        List.of(
                                new RunResult.CurvePoint(0, micros / 2),
                                new RunResult.CurvePoint(0.5, micros),
                                new RunResult.CurvePoint(1, micros * 50)))));
    }

    private static String golden() throws IOException {
        try (InputStream in = PagesTest.class.getClassLoader().getResourceAsStream(GOLDEN)) {
            return in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
