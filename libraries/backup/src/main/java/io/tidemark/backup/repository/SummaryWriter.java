// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.Layout;
import java.util.ArrayList;
import java.util.List;

/** Stores the summary of each index at once, and later replaces consecutive ones by a single object. Not thread-safe. */
final class SummaryWriter {
    private static final int INDEXES_MAX = 64;
    private static final int NUMBERS_MAX = 64_000;
    private static final int NUMBERS_PER_ENTRY = 8;

    private final Storage storage;
    private final List<IndexSummary> batch = new ArrayList<>();
    private int numbers;

    SummaryWriter(Storage storage) {
        this.storage = storage;
    }

    /** Call {@link #flush} first if the epoch has another index between this one and the previous one. */
    void add(String key, Index index) {
        IndexSummary summary = IndexSummary.of(key, index);
        if (!batch.isEmpty()) {
            Layout.ObjectId previous = idOf(batch.get(batch.size() - 1));
            if (previous.epoch() != idOf(summary).epoch()
                    || previous.sequence() >= idOf(summary).sequence()) {
                flush();
            }
        }
        write(List.of(summary));
        batch.add(summary);
        numbers += summary.packs().size()
                + (summary.sparse() == null
                        ? 0
                        : NUMBERS_PER_ENTRY * summary.sparse().entries())
                + summary.periods().stream()
                        .mapToInt(period -> period.timelines().size())
                        .sum();
        if (batch.size() >= INDEXES_MAX || numbers >= NUMBERS_MAX) {
            flush();
        }
    }

    void flush() {
        if (batch.size() > 1 && write(batch)) {
            for (IndexSummary single : batch) {
                if (!storage.tryDelete(keyOf(List.of(single)))) {
                    break;
                }
            }
        }
        batch.clear();
        numbers = 0;
    }

    private boolean write(List<IndexSummary> summaries) {
        String key = keyOf(summaries);
        return storage.create(key, storage.encode(key, new IndexSummary.Batch(summaries)));
    }

    private static String keyOf(List<IndexSummary> summaries) {
        Layout.ObjectId first = idOf(summaries.get(0));
        return new Summaries.Span(
                        first.epoch(),
                        first.sequence(),
                        idOf(summaries.get(summaries.size() - 1)).sequence())
                .key();
    }

    private static Layout.ObjectId idOf(IndexSummary summary) {
        return Layout.ObjectId.parse(summary.index()).orElseThrow();
    }
}
