// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.report;

import io.tidemark.charts.Markup;
import io.tidemark.simulator.history.FaultRecord;
import io.tidemark.simulator.history.RunRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The report of a run, as a self-contained HTML page. */
public final class ReportPage {
    private static final double SECOND_NANOS = 1e9;
    private static final int SHOWN = 50;

    private ReportPage() {}

    /** Writes the page into the directory of the run's history. */
    public static void write(Path file, String title, Map<String, String> facts, RunRecord run, Verdict verdict)
            throws IOException {
        long endNanos = run.history().operations().stream()
                .mapToLong(operation -> operation.completedNanos())
                .max()
                .orElse(1);
        LoadCharts load = new LoadCharts(run, endNanos);
        StringBuilder page = new StringBuilder();
        page.append("<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\"><title>")
                .append(Markup.escaped(title))
                .append("</title><style>body{font:14px sans-serif;margin:2em;max-width:1240px}")
                .append("table{border-collapse:collapse}td,th{border:1px solid #ccc;padding:3px 8px;text-align:left;")
                .append("vertical-align:top}h2{font-size:15px}pre{white-space:pre-wrap;background:#f6f6f6;padding:8px}")
                .append(Chart.STYLE)
                .append("</style></head><body><h1>")
                .append(Markup.escaped(title))
                .append("</h1><p><b>")
                .append(Markup.escaped(verdict.word()))
                .append("</b></p>");
        facts(page, facts);
        anomalies(page, verdict, file.resolveSibling("history.jsonl"));
        page.append(load.throughput()).append(load.latency()).append(LeadershipChart.of(run, endNanos));
        faults(page, run);
        Files.writeString(file, page.append("</body></html>\n"));
    }

    private static void facts(StringBuilder page, Map<String, String> facts) {
        page.append("<table>");
        facts.forEach((name, value) -> page.append("<tr><th>")
                .append(Markup.escaped(name))
                .append("</th><td>")
                .append(Markup.escaped(value))
                .append("</td></tr>"));
        page.append("</table>");
    }

    private static void anomalies(StringBuilder page, Verdict verdict, Path history) throws IOException {
        List<String> shown = new ArrayList<>();
        verdict.anomalies()
                .values()
                .forEach(violations -> violations.stream().limit(SHOWN).forEach(shown::add));
        HistoryExcerpt excerpt = HistoryExcerpt.of(history, shown);
        verdict.anomalies().forEach((property, violations) -> {
            page.append("<h2>").append(Markup.escaped(property)).append(": ").append(violations.size());
            page.append(" violations</h2><pre>");
            violations.stream().limit(SHOWN).forEach(violation -> {
                page.append(Markup.escaped(violation)).append('\n');
                excerpt.of(violation)
                        .forEach(line ->
                                page.append("    ").append(Markup.escaped(line)).append('\n'));
            });
            page.append("</pre>");
        });
    }

    private static void faults(StringBuilder page, RunRecord run) {
        page.append("<h2>Faults</h2><table><tr><th>fault</th><th>from, to, recovered (s)</th><th>longest pause of "
                + "writes to partition 0 (ms)</th><th>targets</th><th>evidence</th></tr>");
        List<Long> pausesMs = RunFigures.pausesMs(run);
        for (int i = 0; i < run.faults().size(); i++) {
            FaultRecord fault = run.faults().get(i);
            page.append(String.format(
                    Locale.ROOT,
                    "<tr><td>%s</td><td>%.2f, %.2f, %.2f</td><td>%d</td><td>%s</td><td>%s</td></tr>",
                    Markup.escaped(fault.fault()),
                    fault.startNanos() / SECOND_NANOS,
                    fault.endNanos() / SECOND_NANOS,
                    fault.wholeNanos() / SECOND_NANOS,
                    pausesMs.get(i),
                    Markup.escaped(fault.targets()),
                    Markup.escaped(fault.evidence())));
        }
        page.append("</table>");
    }
}
