// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.TimeArgument;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.record.RecordBatch;
import io.tidemark.repair.LogScanner;
import io.tidemark.repair.Scope;
import io.tidemark.repair.Selection;
import io.tidemark.text.Times;
import io.tidemark.v1.TopicDescription;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.RetractedSpans;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that select bad records. */
final class SelectionOptions {
    private static final Pattern OFFSETS = Pattern.compile("(\\d{1,18})(?:-(\\d{1,18}))?");

    @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "The topics that have the bad records.")
    private List<String> topics = new ArrayList<>();

    @Option(
            names = "--from",
            paramLabel = "TIME",
            description =
                    "The first arrival time, or commit time of a transaction: 2026-01-31T12:00Z (UTC unless it has an"
                            + " offset), epoch milliseconds, or a time ago such as -1h.")
    private @Nullable String from;

    @Option(names = "--to", paramLabel = "TIME", description = "The last such time, or now.")
    private @Nullable String to;

    @Option(
            names = "--producer",
            split = ",",
            paramLabel = "ID|none",
            description =
                    "Only this producer id, or none for writes without idempotence; may be repeated. Default: all.")
    private List<String> producers = new ArrayList<>();

    @Option(names = "--partition", paramLabel = "N", description = "Only this partition of one topic. Default: all.")
    private @Nullable Integer partition;

    @Option(
            names = "--offsets",
            paramLabel = "FIRST[-LAST]",
            description = "Select these offsets of --partition instead of times.")
    private @Nullable String offsets;

    @Option(
            names = "--allow-partial-transactions",
            description = "Proceed although a transaction may have records outside the selection, or is still open.")
    private boolean allowsPartial;

    Selection parse(long nowMs) {
        if (partition != null && Set.copyOf(topics).size() > 1) {
            throw CommandException.usage("--partition needs exactly one topic");
        } else if (Set.copyOf(topics).size() > RetractedSpans.TOPICS_MAX) {
            throw CommandException.usage("name at most " + RetractedSpans.TOPICS_MAX + " topics at a time");
        }
        Set<Long> producerIds =
                producers.stream().map(SelectionOptions::producerId).collect(Collectors.toSet());
        if (offsets != null && partition != null && from == null && to == null) {
            return ofOffsets(offsets, producerIds);
        } else if (offsets != null || from == null || to == null) {
            throw CommandException.usage(
                    "select records either with --from and --to, or with --partition and --offsets");
        }
        long fromMs = timeMs("--from", from, nowMs);
        long toMs = timeMs("--to", to, nowMs);
        if (toMs > nowMs) {
            throw CommandException.usage("--to " + Times.format(toMs) + " is in the future, as it is now "
                    + Times.format(nowMs) + "; stop the faulty producer first, and pass --to now");
        } else if (fromMs > toMs) {
            throw CommandException.usage("--from " + Times.format(fromMs) + " is after --to " + Times.format(toMs));
        }
        return Selection.ofTimes(fromMs, toMs, producerIds);
    }

    private static Selection ofOffsets(String text, Set<Long> producerIds) {
        Matcher form = OFFSETS.matcher(text.strip());
        if (form.matches()) {
            long first = Long.parseLong(form.group(1));
            long last = form.group(2) == null ? first : Long.parseLong(form.group(2));
            if (first <= last) {
                return Selection.ofOffsets(first, last + 1, producerIds);
            }
        }
        throw CommandException.usage(
                "--offsets must be an offset, or a first and a last one such as 100-199, not \"" + text + "\"");
    }

    private static long producerId(String text) {
        if (text.equalsIgnoreCase("none")) {
            return RecordBatch.NO_PRODUCER_ID;
        }
        try {
            if (!text.startsWith("-")) {
                return Long.parseLong(text);
            }
        } catch (NumberFormatException e) {
            // Reported below, like a negative id.
        }
        throw CommandException.usage("--producer must be a producer id or none, not \"" + text
                + "\"; without --producer, the plan lists the ids");
    }

    private static long timeMs(String option, String text, long nowMs) {
        try {
            return Math.max(0, TimeArgument.parse(text, nowMs));
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(option + " " + e.getMessage());
        }
    }

    /** The selection in the chosen partitions, in order. */
    Scope scope(Selection selection, List<TopicDescription> all) {
        Map<String, TopicDescription> byName =
                all.stream().collect(Collectors.toMap(TopicDescription::getName, topic -> topic));
        List<TransferPartition> chosen = new ArrayList<>();
        for (String name : new TreeSet<>(topics)) {
            TopicDescription topic = byName.get(name);
            if (ReservedNames.isInternalTopic(name)) {
                throw CommandException.failed(
                        "topic " + name + " is internal; to change a group's offsets, use 'tidemark group reset'");
            } else if (topic == null) {
                throw CommandException.failed("there is no topic " + name + ": see 'tidemark topic list'");
            } else if (partition != null && (partition < 0 || partition >= topic.getPartitionsCount())) {
                throw CommandException.failed("topic " + name + " has no partition " + partition + ", only 0 to "
                        + (topic.getPartitionsCount() - 1));
            }
            LogScanner.partitionsOf(topic).stream()
                    .filter(each -> partition == null || each.partition() == partition)
                    .forEach(chosen::add);
        }
        return new Scope(chosen, selection, allowsPartial);
    }
}
