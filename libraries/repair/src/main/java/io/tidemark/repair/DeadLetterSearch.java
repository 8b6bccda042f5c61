// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.RecordView;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.wire.SpanOffsets;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Finds the dead letters of erased records, by the headers that name their origin. A letter can outlast its record, so its own key and headers count too. */
final class DeadLetterSearch {
    private static final String PREFIX = "__dlq.errors.";

    /** By topic name and partition. */
    private final Map<List<String>, List<SpanOffsets>> erased = new HashMap<>();

    private final Content content;
    /** The origins whose letters the content selects. */
    private final Set<List<String>> searched = new HashSet<>();

    /** @param rows erasures with the names of their topics */
    DeadLetterSearch(List<Retraction> rows, Scope scope) {
        this.content = scope.selection().content();
        if (ErasurePlan.isByContentAlone(scope.selection())) {
            scope.partitions().forEach(each -> searched.add(List.of(each.topic(), String.valueOf(each.partition()))));
        }
        for (Retraction row : rows) {
            for (RetractedSpan span : row.getSpansList()) {
                erased.computeIfAbsent(
                                List.of(row.getTopic(), String.valueOf(span.getPartition())), key -> new ArrayList<>())
                        .add(new SpanOffsets(span));
            }
        }
    }

    ListedRecords run(LogScanner scanner, List<TransferPartition> partitions, Consumer<LogWalk> onEnd) {
        ListedRecords letters = new ListedRecords();
        scanner.run(
                partitions,
                partition -> {
                    LogWalk walk = new LogWalk(partition, LogWalk.Range.ofOffsets(0, LogWalk.CURRENT_END), batch -> {
                        for (RecordView record : batch.records()) {
                            if (isOfErased(record)) {
                                letters.add(partition.byName(), record.offset());
                            }
                        }
                        return true;
                    });
                    return new LogScanner.Task(walk, () -> {
                        if (walk.state() != LogWalk.State.DONE) {
                            throw new RepairException("the records are erased, but the dead letters in " + partition
                                    + " could not be read to their end; run the command again");
                        }
                        onEnd.accept(walk);
                    });
                },
                LogScanner.PATIENCE_MS);
        return letters;
    }

    /** A letter of a letter has these headers twice. */
    boolean isOfErased(RecordView record) {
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
            List<String> partition = List.of(origin.getOrDefault("topic", ""), origin.getOrDefault("partition", ""));
            if ((searched.contains(partition) && content.matches(record))
                    || erased.getOrDefault(partition, List.of()).stream()
                            .anyMatch(span -> span.has(Long.parseLong(text)))) {
                return true;
            }
        }
        return false;
    }
}
