// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.TimeArgument;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.record.RecordBatch;
import io.tidemark.repair.Content;
import io.tidemark.repair.ListedRecords;
import io.tidemark.repair.LogScanner;
import io.tidemark.repair.Scope;
import io.tidemark.repair.Selection;
import io.tidemark.text.Times;
import io.tidemark.v1.TopicDescription;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.RetractedSpans;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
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
            names = "--header",
            paramLabel = "NAME=VALUE",
            description =
                    "Only records with this header; may be repeated. A record needs each name, with one of its values.")
    private List<String> headers = new ArrayList<>();

    @Option(names = "--key", paramLabel = "TEXT", description = "Only records with this key; may be repeated.")
    private List<String> keys = new ArrayList<>();

    @Option(
            names = "--records",
            paramLabel = "FILE",
            description = "Only the records in this output of 'tidemark consume -o json'; - is standard input.")
    private @Nullable Path records;

    @Option(
            names = "--allow-partial-transactions",
            description =
                    "Proceed although a transaction may have records outside the selection, or is still open. An erasure never passes an open one.")
    private boolean allowsPartial;

    Selection parse(long nowMs) {
        if (partition != null && Set.copyOf(topics).size() > 1) {
            throw CommandException.usage("--partition needs exactly one topic");
        } else if (Set.copyOf(topics).size() > RetractedSpans.TOPICS_MAX) {
            throw CommandException.usage("name at most " + RetractedSpans.TOPICS_MAX + " topics at a time");
        }
        Set<Long> producerIds =
                producers.stream().map(SelectionOptions::producerId).collect(Collectors.toSet());
        return range(nowMs, producerIds).with(content());
    }

    private Content content() {
        Map<String, Set<ByteBuffer>> values = new TreeMap<>();
        for (String header : headers) {
            int equals = header.indexOf('=');
            if (equals < 1) {
                throw CommandException.usage("--header must be NAME=VALUE, not \"" + header + "\"");
            }
            values.computeIfAbsent(header.substring(0, equals), name -> new TreeSet<>())
                    .add(StandardCharsets.UTF_8.encode(header.substring(equals + 1)));
        }
        return new Content(
                keys.stream().map(StandardCharsets.UTF_8::encode).collect(Collectors.toCollection(LinkedHashSet::new)),
                values,
                records == null ? null : RecordsFile.read(records, Set.copyOf(topics)));
    }

    private Selection range(long nowMs, Set<Long> producerIds) {
        boolean hasContent = !headers.isEmpty() || !keys.isEmpty() || records != null;
        if (offsets != null && partition != null && from == null && to == null) {
            return ofOffsets(offsets, producerIds);
        } else if (hasContent && offsets == null && from == null && to == null) {
            return Selection.ofAll(producerIds);
        } else if (offsets != null || from == null || to == null) {
            throw CommandException.usage(
                    "select records either with --from and --to, or with --partition and --offsets;"
                            + " --header, --key and --records narrow those, or search the whole topic");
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
        ListedRecords listed = selection.content().listed();
        for (TopicPartition each : listed == null ? Set.<TopicPartition>of() : listed.partitions()) {
            if (each.partition()
                    >= Objects.requireNonNull(byName.get(each.topic())).getPartitionsCount()) {
                throw CommandException.failed("topic " + each.topic() + " has no partition " + each.partition()
                        + ", which " + records + " lists; check that the file is of this cluster");
            }
        }
        return new Scope(chosen, selection, allowsPartial);
    }
}
