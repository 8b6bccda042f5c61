// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.PlanWarnings;
import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.text.Times;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.Names;
import io.tidemark.warning.Warnings;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Prints the findings of a selection. */
final class PlanText {
    private static final int PRODUCERS_MAX = 20;
    private static final int GROUPS_MAX = 50;

    private PlanText() {}

    /** The JSON keys that {@code topic retract} and {@code topic revert} share. The times are null for {@code --offsets}. */
    record Plan(
            @Nullable Long fromMs,
            @Nullable Long toMs,
            long records,
            boolean complete,
            List<PartitionTally.Counts> partitions,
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
                findings.producers.rows(),
                List.copyOf(findings.readers.values()),
                PlanWarnings.entries(Stream.of(findings.doubts, findings.others, more)
                        .flatMap(List::stream)
                        .toList()),
                findings.warnings);
    }

    static void printPartitions(Terminal terminal, Findings findings) {
        Table table = new Table("PARTITION", "OFFSETS", "RETRACTED", "KEPT BETWEEN THEM");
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

    /** {@code change} names what cannot undo the work of consumers. */
    static void printClients(Terminal terminal, Findings findings, String change) {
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
            terminal.line("A " + change + " does not undo their effects.");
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

    /** Prints the warnings, and throws if transactions may be split without the operator's consent. */
    static void requireWhole(Terminal terminal, Findings findings, boolean allowsPartial) {
        findings.warnings.forEach(terminal::warn);
        if (allowsPartial) {
            PlanWarnings.print(terminal, findings.doubts);
        } else if (!findings.doubts.isEmpty()) {
            throw CommandException.failed(sentences(findings.doubts)
                    + ". Nothing was changed; to proceed anyway, pass --allow-partial-transactions");
        }
    }

    static String sentences(List<PlanWarning> warnings) {
        return String.join(". Also, ", Warnings.messages(warnings));
    }

    static CommandException nothingMatches(Selection selection, List<TransferPartition> partitions, Findings findings) {
        String topics =
                Names.brief(partitions.stream().map(TransferPartition::topic).toList());
        List<PlanWarning> causes = findings.doubts.isEmpty() ? findings.others : findings.doubts;
        return CommandException.failed("found no records " + selection.describe() + " in "
                + (partitions.size() == 1 ? partitions.get(0) : topics) + ", so nothing was changed; "
                + (causes.isEmpty()
                        ? selection.isByTime()
                                ? "times are UTC unless they have an offset, and are those of arrival, not the records' timestamps"
                                : "see 'tidemark topic offsets'"
                        : sentences(causes)));
    }
}
