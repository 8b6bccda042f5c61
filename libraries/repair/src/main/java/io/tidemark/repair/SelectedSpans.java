// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.SpanOffsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** The spans of a selection in all its partitions, and the rows that store them. Pure. */
final class SelectedSpans {
    /** Up to here ranges are cheap, and copies at level 12 can store them. */
    private static final int FEW_RANGES = 1_000;

    /** Leaves room for the other fields of one change. */
    private static final int ONE_CHANGE_BYTES = 400 << 10;

    private final Form ranges = new Form();
    private final Form bitmaps = new Form();

    private static final class Form {
        final Map<TopicPartition, List<RetractedSpan>> spans = new HashMap<>();
        long count;
        long bytes;

        void add(TopicPartition partition, Optional<List<RetractedSpan>> built) {
            count += built.map(List::size).orElse(RetractedSpans.SPANS_MAX + 1);
            built.filter(any -> count <= RetractedSpans.SPANS_MAX).ifPresent(more -> {
                bytes += more.stream()
                        .mapToLong(RetractedSpan::getSerializedSize)
                        .sum();
                List<RetractedSpan> own = spans.computeIfAbsent(partition, unused -> new ArrayList<>());
                // What exceeds the limit is either refused or stored without its bitmaps.
                own.addAll(bytes <= SpanBuilder.BITMAP_BYTES_MAX ? more : withoutBitmaps(more));
            });
        }
    }

    void add(TopicPartition partition, SpanBuilder builder) {
        ranges.add(partition, builder.ranges());
        bitmaps.add(partition, builder.bitmaps());
    }

    void addAll(SelectedSpans other) {
        for (Form form : List.of(ranges, bitmaps)) {
            Form more = form == ranges ? other.ranges : other.bitmaps;
            more.spans.forEach((partition, spans) -> form.spans
                    .computeIfAbsent(partition, unused -> new ArrayList<>())
                    .addAll(spans));
            form.count += more.count;
            form.bytes += more.bytes;
        }
    }

    boolean isEmpty() {
        return ranges.count == 0;
    }

    /** Whether one retraction can have them, in a cluster that stores bitmaps or not. */
    boolean fit(boolean storesBitmaps) {
        return ranges.count <= RetractedSpans.SPANS_MAX || usesBitmaps(storesBitmaps);
    }

    private boolean usesBitmaps(boolean storesBitmaps) {
        return storesBitmaps
                && bitmaps.count <= RetractedSpans.SPANS_MAX
                && bitmaps.bytes <= SpanBuilder.BITMAP_BYTES_MAX
                && ranges.count > Math.max(FEW_RANGES, bitmaps.count);
    }

    private static List<RetractedSpan> withoutBitmaps(List<RetractedSpan> spans) {
        return spans.stream()
                .map(span -> span.toBuilder().clearOffsets().build())
                .toList();
    }

    /**
     * The rows of spans that {@link #fit}: one for each topic, or more if it would not fit into a change.
     *
     * @param common has the id and the reason
     * @param records the number of selected records in a partition
     */
    List<Retraction> rows(
            List<TransferPartition> partitions,
            Retraction common,
            ToLongFunction<TopicPartition> records,
            boolean storesBitmaps) {
        boolean usesBitmaps = usesBitmaps(storesBitmaps);
        boolean keepsBitmaps = usesBitmaps || (storesBitmaps && ranges.bytes <= SpanBuilder.BITMAP_BYTES_MAX);
        Retraction empty = common.toBuilder()
                .setFormat(usesBitmaps ? RetractedSpans.FORMAT : 0)
                .build();
        Map<String, Rows> byTopic = new TreeMap<>();
        for (TransferPartition partition : partitions) {
            List<RetractedSpan> spans =
                    (usesBitmaps ? bitmaps : ranges).spans.getOrDefault(partition.byName(), List.of());
            if (!spans.isEmpty()) {
                Rows rows = byTopic.computeIfAbsent(
                        partition.topic(),
                        unused -> new Rows(empty.toBuilder()
                                .setTopicId(partition.topicId())
                                .build()));
                rows.add(
                        keepsBitmaps ? spans : withoutBitmaps(spans),
                        records.applyAsLong(partition.byName()),
                        storesBitmaps);
            }
        }
        return byTopic.values().stream()
                .flatMap(rows -> rows.all.stream())
                .map(Retraction.Builder::build)
                .toList();
    }

    /** Those of one topic. Each counts its own records, so that an interrupted retraction is listed with what it hides. */
    private static final class Rows {
        final Retraction empty;
        final List<Retraction.Builder> all = new ArrayList<>();
        long lastBytes;

        Rows(Retraction empty) {
            this.empty = empty;
            all.add(empty.toBuilder());
        }

        void add(List<RetractedSpan> spans, long records, boolean mayContinue) {
            long left = records;
            for (RetractedSpan span : spans) {
                lastBytes += span.getSerializedSize();
                if (mayContinue && lastBytes > ONE_CHANGE_BYTES) {
                    all.add(empty.toBuilder()
                            .setId(empty.getId() + "-" + all.size())
                            .setPartOf(empty.getId()));
                    lastBytes = span.getSerializedSize();
                }
                // A span can also have aborted records and holes, so only the sum of a partition is exact.
                long count = Math.min(left, new SpanOffsets(span).count());
                left -= count;
                Retraction.Builder row = all.get(all.size() - 1);
                row.addSpans(span).setRecordCount(row.getRecordCount() + count);
            }
        }
    }
}
