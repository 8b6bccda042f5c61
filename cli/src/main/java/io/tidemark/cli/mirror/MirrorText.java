// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import io.tidemark.cli.mirror.LinkStatus.Partition;
import io.tidemark.cli.mirror.LinkStatus.Tail;
import io.tidemark.cli.terminal.PlanWarnings;
import io.tidemark.cli.terminal.Printable;
import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.v1.MirrorPlan;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.MirrorWarnings;
import io.tidemark.warning.Names;
import io.tidemark.warning.Warnings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Renders links and plans as text. */
final class MirrorText {
    /** Of more partitions, a plan shows only those with a lag or a problem. */
    private static final int PLANNED_PARTITIONS_MAX = 200;

    private MirrorText() {}

    static void describe(Terminal terminal, LinkStatus link, boolean wide) {
        LinkSettings settings = link.settings();
        field(terminal, "Mirror", settings.name());
        field(terminal, "State", settings.state() + (link.healthy() ? "" : " (unhealthy)"));
        field(terminal, "Source", settings.source() + " (cluster " + settings.sourceClusterId() + ")");
        if (!settings.state().matches("mirroring|paused")) {
            field(terminal, "Source fenced", settings.sourceFenced() ? "yes" : "no");
        }
        field(
                terminal,
                "Topics",
                patterns(settings.topicPatterns(), settings.excludedTopicPatterns()) + " ("
                        + link.topics().size() + " found)");
        field(
                terminal,
                "Groups",
                settings.copiesGroups()
                        ? patterns(settings.groupPatterns(), settings.excludedGroupPatterns())
                        : "none");
        field(terminal, "Access", settings.access().asOptions());
        field(terminal, "Prefix", settings.prefix());
        if (settings.redirectsClients()) {
            field(terminal, "Clients", "redirected after a switch");
        }
        if (settings.throttleBytesPerSecond() > 0) {
            field(terminal, "Throttle", settings.throttleBytesPerSecond() + " bytes/s per broker");
        }
        if (wide) {
            field(terminal, "Coordinator", cell(link.coordinator()));
        }
        recoveryPoint(terminal, link);
        if (link.chained()) {
            field(
                    terminal,
                    "Chain",
                    "the source is or was itself a mirror, and the recovery point does not count its link");
        }
        field(terminal, "Waiting for", link.waitingFor());
        field(terminal, "Error", link.error());
        link.problems().forEach(problem -> field(terminal, "Problem", problem.subject() + ": " + problem.message()));
        link.findings().forEach(finding -> field(terminal, "Warning", finding.message()));
        link.omissions()
                .forEach(omission -> field(terminal, "Left out", omission.subject() + ": " + omission.message()));
        partitions(terminal, link.partitions());
        tails(terminal, link.tails());
    }

    static void plan(Terminal terminal, String operation, MirrorPlan plan) {
        LinkStatus link = LinkStatus.of(plan.getMirror());
        terminal.line(
                "Plan for the " + operation + " of mirror " + link.settings().name() + ":");
        List<PlanWarning> warnings = MirrorWarnings.of(plan);
        PlanWarnings.print(terminal, warnings.stream().filter(Warnings::isLoss).toList());
        tails(terminal, Tail.of(plan.getTailsList()));
        for (int step = 0; step < plan.getStepsCount(); step++) {
            terminal.line("  " + (step + 1) + ". " + Printable.inline(plan.getSteps(step)));
        }
        PlanWarnings.print(
                terminal,
                warnings.stream().filter(warning -> !Warnings.isLoss(warning)).toList());
        recoveryPoint(terminal, link);
        List<Partition> shown = link.partitions().size() <= PLANNED_PARTITIONS_MAX
                ? link.partitions()
                : link.partitions().stream()
                        .filter(row -> !row.message().isEmpty()
                                || !row.gaps().isEmpty()
                                || Objects.requireNonNullElse(row.lagRecords(), 0L) > 0)
                        .limit(PLANNED_PARTITIONS_MAX)
                        .toList();
        partitions(terminal, shown);
        if (shown.size() < link.partitions().size()) {
            terminal.line(
                    "'tidemark mirror describe' lists all " + link.partitions().size() + " partitions.");
        }
        if (plan.getOffsetGapsCount() > 0) {
            terminal.line("");
            Table gaps = new Table("TOPIC", "OFFSET-GAP");
            plan.getOffsetGapsList().forEach(gap -> gaps.row(gap.getTopic(), gap.getSize()));
            gaps.print(terminal);
        }
    }

    static void tails(Terminal terminal, List<Tail> tails) {
        if (tails.isEmpty()) {
            return;
        }
        terminal.line("\nRecords that only the old source has:");
        Table table = new Table("PARTITION", "FROM", "END", "OFFSETS", "KEPT-AS");
        tails.forEach(tail -> table.row(
                tail.topic() + "-" + tail.partition(),
                tail.forkOffset(),
                tail.endOffset(),
                tail.endOffset() - tail.forkOffset(),
                tail.keptAs()));
        table.print(terminal);
    }

    /** Turns MIRROR_PHASE_FAILED_OVER into "failed-over". */
    static String label(Enum<?> value, String prefix) {
        String name = value.name().replace(prefix, "");
        return name.matches("UNSPECIFIED|UNRECOGNIZED")
                ? "unknown"
                : name.toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static String seconds(@Nullable Long millis) {
        return millis == null ? "-" : String.format(Locale.ROOT, "%.3fs", millis / 1000.0);
    }

    static String cell(@Nullable Long number) {
        return Objects.toString(number, "-");
    }

    private static void recoveryPoint(Terminal terminal, LinkStatus link) {
        if (link.partitions().stream().anyMatch(partition -> !partition.state().equals("promoted"))) {
            String age = link.recoveryPointMs() == null ? "unknown" : seconds(link.recoveryPointMs()) + " ago";
            field(
                    terminal,
                    "Recovery point",
                    age + (link.lagRecords() == null ? "" : ", lag " + link.lagRecords() + " at the last contact"));
        }
        link.cutHeldBy().forEach(hold -> field(terminal, "Cut held by", hold.subject() + ": " + hold.message()));
    }

    private static void partitions(Terminal terminal, List<Partition> partitions) {
        if (partitions.isEmpty()) {
            return;
        }
        terminal.line("");
        Table table = new Table(
                "PARTITION", "STATE", "END", "SOURCE-END", "LAG", "RECOVERY-POINT", "FORK", "READABLE-END", "RESUMES");
        // An outage gives every partition the same message.
        Map<String, List<String>> notes = new LinkedHashMap<>();
        for (Partition row : partitions) {
            table.row(
                    row.label(),
                    row.state(),
                    cell(row.endOffset()),
                    cell(row.sourceEndOffset()),
                    cell(row.lagRecords()),
                    seconds(row.recoveryPointMs()),
                    cell(row.forkOffset()),
                    cell(row.readableEndOffset()),
                    cell(row.resumeOffset()));
            Stream<String> gaps = row.gaps().stream()
                    .map(gap -> "the source deleted offsets " + gap.startOffset() + " to " + (gap.endOffset() - 1)
                            + " before they were copied");
            Stream.concat(Stream.of(row.message()), gaps)
                    .filter(note -> !note.isEmpty())
                    .forEach(note -> notes.computeIfAbsent(note, key -> new ArrayList<>())
                            .add(row.label()));
        }
        table.print(terminal);
        notes.forEach((note, labels) -> terminal.line(Names.first(labels) + ": " + Printable.inline(note)));
    }

    private static String patterns(List<String> patterns, List<String> excluded) {
        return (patterns.isEmpty() ? "all" : String.join(", ", patterns))
                + (excluded.isEmpty() ? "" : " except " + String.join(", ", excluded));
    }

    private static void field(Terminal terminal, String label, String value) {
        if (!value.isEmpty()) {
            terminal.line(String.format(Locale.ROOT, "%-16s%s", label + ":", Printable.inline(value)));
        }
    }
}
