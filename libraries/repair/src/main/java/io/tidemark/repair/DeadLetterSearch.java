// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.RecordView;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicListing;
import io.tidemark.warning.Names;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.SpanOffsets;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Finds the dead letters of erased records, by the headers that name their origin. A letter can outlast its record, so its own key and headers count too. */
final class DeadLetterSearch {
    private static final String PREFIX = "__dlq.errors.";

    /** By partition number. */
    private final Map<String, List<Span>> erased = new HashMap<>();

    /** By partition number, the partitions whose letters the content selects. */
    private final Map<String, List<TransferPartition>> searched = new HashMap<>();

    private final Selection selection;
    /** A letter can be of a lost record, or of an earlier topic with the same name. */
    private final Cutoff cutoff;

    private final TopicNames names;
    private final Set<ByteString> topicIds;
    private final Map<String, ByteString> idsByName = new HashMap<>();
    private final Set<String> groupTopics;
    private final Set<String> unknownNames = new TreeSet<>();

    private record Span(ByteString topicId, SpanOffsets offsets) {}

    /**
     * @param rows erasures of the scope's topics
     * @param groupTopics the dead-letter topics that groups name
     */
    DeadLetterSearch(List<Retraction> rows, Scope scope, TopicNames names, Set<String> groupTopics) {
        this.selection = scope.selection();
        this.cutoff = selection.cutoff().inOtherHistory();
        this.names = names;
        this.topicIds = scope.topicIds();
        this.groupTopics = groupTopics;
        for (TransferPartition each : scope.partitions()) {
            idsByName.put(each.topic(), each.topicId());
            if (ErasurePlan.isByContentAlone(scope.selection())) {
                searched.computeIfAbsent(String.valueOf(each.partition()), key -> new ArrayList<>())
                        .add(each);
            }
        }
        for (Retraction row : rows) {
            for (RetractedSpan span : row.getSpansList()) {
                erased.computeIfAbsent(String.valueOf(span.getPartition()), key -> new ArrayList<>())
                        .add(new Span(row.getTopicId(), new SpanOffsets(span)));
            }
        }
    }

    /** Whether a topic may have letters, by any name that it has had. */
    boolean searches(ByteString topicId, String name) {
        return Stream.concat(Stream.of(name), names.of(topicId).stream())
                .map(ReservedNames::formerName)
                .anyMatch(each -> groupTopics.contains(each) || names.mayHaveLetters(each, topicIds));
    }

    /** Throws if a deleted topic may have letters, since nothing can search it and no proof lists it. */
    void requireSearchable(List<TopicListing> deleted) {
        List<String> hidden = deleted.stream()
                .filter(topic -> searches(topic.getTopicId(), topic.getName()))
                .map(TopicListing::getName)
                .toList();
        if (!hidden.isEmpty()) {
            throw new RepairException(
                    "the deleted topic " + Names.brief(hidden) + " may have dead letters of the records,"
                            + " so nothing was changed; run 'tidemark topic undelete' or 'tidemark topic delete --purge' on it first");
        }
    }

    /** Throws if a letter that it has read may or may not be of an erased record. */
    void requireKnownOrigins() {
        if (!unknownNames.isEmpty()) {
            throw new RepairException("some dead letters match, but it is unknown whether their topic was one of these"
                    + " under an earlier name: " + Names.brief(unknownNames) + ". Nothing was changed; pass each name"
                    + " as --former-name to erase its matching letters, or as --foreign-name to keep them");
        }
    }

    ListedRecords run(LogScanner scanner, List<TransferPartition> partitions, Consumer<LogWalk> onEnd) {
        ListedRecords letters = new ListedRecords();
        scanner.run(
                partitions,
                partition -> {
                    LogWalk walk = new LogWalk(partition, LogWalk.Range.ofOffsets(0, LogWalk.CURRENT_END), batch -> {
                        for (RecordView record : batch.records()) {
                            if (isOfErased(record, batch)) {
                                letters.add(partition.byName(), record.offset());
                            }
                        }
                        return true;
                    });
                    return new LogScanner.Task(walk, () -> {
                        if (walk.state() != LogWalk.State.DONE) {
                            throw new RepairException(
                                    "the dead letters in " + partition
                                            + " could not be read to their end, so the erasure is incomplete; run the command again");
                        }
                        onEnd.accept(walk);
                    });
                },
                LogScanner.PATIENCE_MS);
        return letters;
    }

    /** A letter of a letter has these headers twice. */
    boolean isOfErased(RecordView record, LogBatch batch) {
        Map<String, String> origin = new HashMap<>();
        for (RecordHeader header : record.headers()) {
            byte[] value = header.value();
            if (value == null || !header.key().startsWith(PREFIX)) {
                continue;
            }
            String text = new String(value, StandardCharsets.UTF_8);
            origin.put(header.key().substring(PREFIX.length()), text);
            if (!header.key().equals(PREFIX + "offset") || !text.matches("\\d{1,18}")) {
                continue;
            }
            String partition = origin.getOrDefault("partition", "");
            long offset = Long.parseLong(text);
            Set<ByteString> matching = new HashSet<>();
            if (selection.content().matches(record)) {
                searched.getOrDefault(partition, List.of()).stream()
                        .filter(each -> cutoff.in(each).admits(offset, batch.arrivalMs(), batch.isExact()))
                        .forEach(each -> matching.add(each.topicId()));
            }
            erased.getOrDefault(partition, List.of()).stream()
                    .filter(span -> span.offsets.has(offset))
                    .forEach(span -> matching.add(span.topicId));
            if (!matching.isEmpty() && isOneOf(matching, origin.getOrDefault("topic", ""), batch.arrivalMs())) {
                return true;
            }
        }
        return false;
    }

    private boolean isOneOf(Set<ByteString> topics, String name, long arrivalMs) {
        TopicNames.Owner owner = topics.contains(idsByName.getOrDefault(name, ByteString.EMPTY))
                ? TopicNames.Owner.CHOSEN
                : names.owner(name, arrivalMs, topics);
        if (owner == TopicNames.Owner.UNKNOWN) {
            unknownNames.add(name);
        }
        return owner == TopicNames.Owner.CHOSEN;
    }
}
