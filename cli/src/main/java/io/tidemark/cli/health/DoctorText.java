// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.health;

import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.diagnostics.DoctorReport;
import io.tidemark.diagnostics.Finding;
import io.tidemark.diagnostics.FindingCode;
import io.tidemark.diagnostics.TopicSafety;
import io.tidemark.diagnostics.TopicSafety.Answer;
import io.tidemark.diagnostics.TopicSafety.DrillTimes;
import io.tidemark.diagnostics.TopicSafety.Point;
import io.tidemark.diagnostics.TopicSafety.Verdict;
import io.tidemark.warning.Names;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prints the doctor's report. Unless {@code all} is set, its length does not grow with the number of topics.
 */
record DoctorText(Terminal terminal, DoctorReport report, boolean all) {
    private static final int UNABRIDGED_FINDINGS = 10;
    private static final int EXAMPLES = 3;
    private static final int ROWS = 20;

    void printFindings() {
        Map<FindingCode, Long> totals =
                report.findings().stream().collect(Collectors.groupingBy(Finding::code, Collectors.counting()));
        Map<FindingCode, Integer> seen = new EnumMap<>(FindingCode.class);
        for (Findings.Entry entry : Findings.entries(report.findings())) {
            long total = totals.getOrDefault(entry.code(), 0L);
            int number = seen.merge(entry.code(), 1, Integer::sum);
            if (all || total <= UNABRIDGED_FINDINGS || number <= EXAMPLES) {
                terminal.line(entry.line());
            } else if (number == EXAMPLES + 1) {
                terminal.line(String.format(
                        Locale.ROOT,
                        "%-8s %d more of kind %s; --all lists them",
                        entry.severity(),
                        total - EXAMPLES,
                        entry.code()));
            }
        }
    }

    /** One row per topic, or per group of topics with equal answers, the weakest first. */
    void printOverview() {
        if (report.topics().isEmpty()) {
            return;
        }
        boolean grouped = !all && report.topics().size() > ROWS;
        Map<List<String>, List<TopicSafety>> groups = report.topics().stream()
                .sorted(Comparator.comparing(DoctorText::weakness).reversed())
                .collect(Collectors.groupingBy(
                        topic -> grouped ? cells(topic) : List.of(topic.topic()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        Table table = new Table(
                "TOPIC",
                "DISK",
                "BROKER",
                "RACK",
                "SITE",
                "BAD WRITE",
                "CHECKLIST",
                "LEADER-LOSS",
                "FAILOVER",
                "RESTORE");
        int omitted = report.topics().size();
        for (List<TopicSafety> group :
                groups.values().stream().limit(all ? Long.MAX_VALUE : ROWS).toList()) {
            String name = group.get(0).topic() + Names.andMore(group.size() - 1);
            table.row(
                    Stream.concat(Stream.of(name), cells(group.get(0)).stream()).toArray());
            omitted -= group.size();
        }
        terminal.line(
                "\nFailures that each topic survives, the checklist points that it meets, and when each drill last passed:");
        table.print(terminal);
        if (omitted > 0) {
            terminal.line(omitted + " more topics are omitted; --all lists them");
        }
        terminal.line("");
        Table points = new Table("CHECKLIST POINT", "NOT MET BY");
        for (Point point : Point.values()) {
            points.row(
                    point.label(),
                    names(report.topics().stream()
                            .filter(topic -> !meets(topic, point))
                            .toList()));
        }
        points.print(terminal);
        terminal.line("'tidemark doctor NAME' gives the reasons.");
    }

    void printDetails() {
        for (TopicSafety topic : report.topics()) {
            terminal.line("");
            Table table = new Table("TOPIC " + topic.topic(), "ANSWER", "REASON");
            topic.checklist().forEach((point, answer) -> {
                table.row(point.label(), answer.verdict().label(), answer.reason());
                if (point == Point.FAILURE_BOUNDARY) {
                    topic.survives()
                            .forEach((failure, one) -> table.row(
                                    "    " + failure.label(), one.verdict().label(), one.reason()));
                }
            });
            table.print(terminal);
            terminal.line(topic.drills().entrySet().stream()
                    .map(drill -> drill.getKey().label() + " " + lastPassed(drill.getValue()))
                    .collect(Collectors.joining(", ", "Drills last passed: ", "")));
        }
    }

    private List<String> cells(TopicSafety topic) {
        List<String> cells = new ArrayList<>();
        topic.survives().values().forEach(answer -> cells.add(answer.verdict().label()));
        long met = Arrays.stream(Point.values())
                .filter(point -> meets(topic, point))
                .count();
        cells.add(met + " of " + Point.values().length);
        topic.drills().values().forEach(times -> cells.add(lastPassed(times)));
        return cells;
    }

    private String lastPassed(DrillTimes times) {
        Long passedMs = times.lastPassedMs();
        String failed = times.lastFailed() ? " (last run failed)" : "";
        if (passedMs == null) {
            return "never" + failed;
        }
        Duration age = Duration.ofMillis(Math.max(0, report.timeMs() - passedMs));
        String withinDay = age.toHours() > 0 ? age.toHours() + " h" : age.toMinutes() + " min";
        return (age.toDays() > 0 ? age.toDays() + " d" : withinDay) + " ago" + failed;
    }

    private static boolean meets(TopicSafety topic, Point point) {
        return Objects.requireNonNull(topic.checklist().get(point)).verdict() == Verdict.YES;
    }

    private String names(List<TopicSafety> topics) {
        int shown = all ? topics.size() : Math.min(EXAMPLES, topics.size());
        String names = topics.stream().limit(shown).map(TopicSafety::topic).collect(Collectors.joining(", "));
        return topics.isEmpty() ? "-" : names + Names.andMore(topics.size() - shown);
    }

    /** The more common failures weigh more. */
    private static int weakness(TopicSafety topic) {
        List<Verdict> order = List.of(Verdict.values());
        int weakness = 0;
        for (Answer answer : topic.survives().values()) {
            weakness = weakness * order.size() + order.indexOf(answer.verdict());
        }
        return weakness;
    }
}
