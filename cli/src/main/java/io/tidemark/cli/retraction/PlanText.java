// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.PlanWarnings;
import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.repair.Findings;
import io.tidemark.repair.GroupPositions;
import io.tidemark.repair.PartitionTally;
import io.tidemark.repair.Producers;
import io.tidemark.repair.RetractionPlan;
import io.tidemark.repair.RevertPlan;
import io.tidemark.repair.Samples;
import io.tidemark.repair.Scope;
import io.tidemark.repair.Selection;
import io.tidemark.text.Times;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.Names;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints the findings of a selection. */
final class PlanText {
    private static final int PRODUCERS_MAX = 20;
    private static final int GROUPS_MAX = 50;

    private PlanText() {}

    /** The JSON keys that {@code topic retract} and {@code topic revert} share. The times are null without a window. */
    record Plan(
            @Nullable Long fromMs,
            @Nullable Long toMs,
            long records,
            boolean complete,
            List<PartitionTally.Counts> partitions,
            Samples samples,
            List<Producers.Row> producers,
            List<GroupPositions.Reader> groups,
            List<PlanWarnings.Entry> findings,
            List<String> warnings) {}

    static Plan json(Selection selection, Findings findings, List<PlanWarning> more) {
        return new Plan(
                selection.isByTime() ? selection.fromMs() : null,
                selection.isByTime() ? selection.toMs() : null,
                findings.records(),
                findings.isComplete(),
                List.copyOf(findings.counts.values()),
                findings.samples,
                findings.producers.rows(),
                List.copyOf(findings.readers.values()),
                PlanWarnings.entries(Stream.of(findings.doubts, findings.others, more)
                        .flatMap(List::stream)
                        .toList()),
                findings.warnings);
    }

    /** {@code change} names what cannot undo the work of consumers. */
    static void print(Terminal terminal, Selection selection, RetractionPlan plan, String change) {
        terminal.line("Records " + selection.describe() + ":");
        printPartitions(terminal, plan.findings());
        printSamples(terminal, plan.findings().samples);
        if (plan.hasCompacted()) {
            Table table = new Table("PARTITION", "KEYS", "EARLIER VALUE", "TOMBSTONE", "LOST VALUE");
            plan.revert()
                    .keys()
                    .forEach(keys -> table.row(
                            keys.topic() + "-" + keys.partition(),
                            keys.total(),
                            keys.values(),
                            keys.tombstones(),
                            keys.lost()));
            terminal.line("");
            terminal.line("Keys that have no newer record:");
            table.print(terminal);
        }
        printClients(terminal, plan.findings(), change);
    }

    static void printOutcome(Terminal terminal, RetractionPlan plan, RevertPlan.Written written) {
        plan.id()
                .ifPresent(id -> terminal.line(
                        "Retraction " + id + " hides " + count(plan.findings().records(), "record") + ". To "
                                + (plan.hasCompacted() ? "show them again" : "undo it")
                                + ", run 'tidemark topic reinstate " + id + "'."));
        if (plan.hasCompacted()) {
            terminal.line("Reverted " + count(written.keys(), "key") + "."
                    + (written.repeated() == 0
                            ? ""
                            : " Wrote " + count(written.repeated(), "newer value")
                                    + " again, which had arrived meanwhile."));
        }
    }

    private static void printSamples(Terminal terminal, Samples samples) {
        Table table = new Table("SAMPLE", "PARTITION", "OFFSET", "RECORD");
        samples.selected()
                .forEach(each ->
                        table.row("selected", each.topic() + "-" + each.partition(), each.offset(), sample(each)));
        samples.kept()
                .forEach(
                        each -> table.row("stays", each.topic() + "-" + each.partition(), each.offset(), sample(each)));
        terminal.line("");
        table.print(terminal);
    }

    private static void printPartitions(Terminal terminal, Findings findings) {
        Table table = new Table("PARTITION", "OFFSETS", "SELECTED", "KEPT BETWEEN THEM");
        findings.counts.forEach((partition, counts) -> table.row(
                partition, counts.firstOffset() + "-" + counts.lastOffset(), counts.records(), counts.keptBetween()));
        table.print(terminal);
        if (findings.aborted() > 0) {
            terminal.line("The selection also has " + count(findings.aborted(), "aborted record")
                    + ", which read_uncommitted consumers get.");
        }
        if (findings.alreadyHidden() > 0) {
            terminal.line("Retraction " + Names.brief(findings.hiddenBy) + " already hides " + findings.alreadyHidden()
                    + " of them.");
        }
    }

    private static void printClients(Terminal terminal, Findings findings, String change) {
        List<Producers.Row> rows = findings.producers.rows();
        Table table = new Table("PRODUCER", "RECORDS", "FIRST", "LAST", "SAMPLE");
        rows.stream()
                .limit(PRODUCERS_MAX)
                .forEach(row -> table.row(
                        row.producer(),
                        row.records(),
                        Times.format(row.firstMs()),
                        Times.format(row.lastMs()),
                        sample(row.sample())));
        terminal.line("");
        table.print(terminal);
        if (rows.size() > PRODUCERS_MAX) {
            terminal.line((findings.producers.omitsRows() ? "More than " : "") + (rows.size() - PRODUCERS_MAX)
                    + " other producers; -o json lists up to " + Producers.TRACKED_MAX + ".");
        }
        terminal.line("");
        findings.readers.values().stream()
                .limit(GROUPS_MAX)
                .forEach(reader ->
                        terminal.line(reader.label() + " has already read " + reader.records() + " of them."));
        if (findings.readers.size() > GROUPS_MAX) {
            terminal.line((findings.readers.size() - GROUPS_MAX) + " other groups have read some; -o json lists them.");
        }
        if (!findings.readers.isEmpty()) {
            terminal.line((change.equals("erasure") ? "An " : "A ") + change + " does not undo their effects.");
        }
    }

    private static String sample(Producers.@Nullable Sample sample) {
        if (sample == null) {
            return "(aborted)";
        }
        return (sample.key() == null ? "" : sample.key() + ": ") + (sample.value() == null ? "(null)" : sample.value());
    }

    static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** Prints the warnings, and then throws the refusal if there is one. */
    static void warnOrRefuse(Terminal terminal, Scope scope, Findings findings, Optional<String> refusal) {
        PlanWarnings.print(terminal, findings.others);
        findings.warnings.forEach(terminal::warn);
        if (scope.allowsPartial()) {
            PlanWarnings.print(terminal, findings.doubts);
        }
        if (refusal.isPresent()) {
            throw CommandException.failed(refusal.get());
        }
    }

    static void printErasure(Terminal terminal, Selection selection, Findings findings) {
        terminal.line("Records " + selection.describe() + ":");
        printPartitions(terminal, findings);
        printSamples(terminal, findings.samples);
        printClients(terminal, findings, "erasure");
    }
}
