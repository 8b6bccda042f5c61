// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.format.Layout;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The summary objects that the store had when it was listed. They are derived from indexes, which never change, and lie
 * outside the journal: an index without an intact summary is read instead.
 */
final class Summaries {
    private static final int OBJECT_BYTES = 2 << 20;

    /** A summary object has the indexes of one epoch with sequences from {@code first} to {@code last}, inclusive. */
    record Span(long epoch, int first, int last) {
        private static final Pattern KEY = Pattern.compile(Layout.SUMMARIES + "(\\d{1,18})/(\\d{1,9})-(\\d{1,9})");

        static Optional<Span> parse(String key) {
            Matcher parts = KEY.matcher(key);
            return parts.matches()
                    ? Optional.of(new Span(
                            Long.parseLong(parts.group(1)),
                            Integer.parseInt(parts.group(2)),
                            Integer.parseInt(parts.group(3))))
                    : Optional.empty();
        }

        String key() {
            return Layout.SUMMARIES + epoch + "/" + first + "-" + last;
        }
    }

    private final Storage storage;

    /** By epoch and first sequence, without the spans that lie within another. */
    private final Map<Long, NavigableMap<Integer, Span>> widest = new HashMap<>();

    Summaries(Storage storage) {
        this.storage = storage;
        storage.store()
                .forEach(Layout.SUMMARIES, object -> Span.parse(object.key()).ifPresent(this::add));
    }

    /** The object to read for an index. */
    Optional<Span> spanOf(String indexKey) {
        return Layout.ObjectId.parse(indexKey).flatMap(id -> covering(id.epoch(), id.sequence(), id.sequence()));
    }

    /** Passes each index key in order, with its summary if it has one. */
    void forEach(List<String> indexes, BiConsumer<String, Optional<IndexSummary>> action) {
        try (Prefetch reads = new Prefetch()) {
            int from = 0;
            while (from < indexes.size()) {
                Optional<Span> span = spanOf(indexes.get(from));
                int to = from + 1;
                while (to < indexes.size() && spanOf(indexes.get(to)).equals(span)) {
                    to++;
                }
                List<String> run = indexes.subList(from, to);
                reads.add(
                        OBJECT_BYTES,
                        () -> read(span),
                        found -> run.forEach(key -> action.accept(key, Optional.ofNullable(found.get(key)))));
                from = to;
            }
            reads.finish();
        }
    }

    private Map<String, IndexSummary> read(Optional<Span> span) {
        Map<String, IndexSummary> byIndex = new HashMap<>();
        span.flatMap(found -> storage.readIfIntact(found.key(), IndexSummary.Batch.class))
                .ifPresent(batch -> batch.summaries().forEach(summary -> byIndex.put(summary.index(), summary)));
        return byIndex;
    }

    private void add(Span span) {
        if (span.first() <= span.last()
                && covering(span.epoch(), span.first(), span.last()).isEmpty()) {
            NavigableMap<Integer, Span> spans = widest.computeIfAbsent(span.epoch(), epoch -> new TreeMap<>());
            spans.subMap(span.first(), true, span.last(), true).values().removeIf(other -> other.last() <= span.last());
            spans.put(span.first(), span);
        }
    }

    private Optional<Span> covering(long epoch, int first, int last) {
        return Optional.ofNullable(widest.get(epoch))
                .map(spans -> spans.floorEntry(first))
                .map(Map.Entry::getValue)
                .filter(span -> span.last() >= last);
    }
}
