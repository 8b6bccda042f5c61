// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.IntStream;

/**
 * What a partition served.
 *
 * @param committed the offset of the history's group, or -1
 */
record Reading(long start, int end, SortedMap<Integer, Entry.Content> records, long committed) {
    /** Adds the next record that a partition has served. A map alone would hide a repeated or reordered offset. */
    static void append(SortedMap<Integer, Entry.Content> records, long offset, Entry.Content content) {
        if (!records.isEmpty() && offset <= records.lastKey()) {
            throw new AssertionError("offset " + offset + " is served after " + records.lastKey());
        }
        records.put((int) offset, content);
    }

    /**
     * Why this is not the beginning of a log; empty if it is.
     *
     * @param timeMs removals up to this time count
     * @param compacted whether a record may be missing because a later one has its key
     */
    Optional<String> mismatch(List<Entry> log, long timeMs, boolean compacted) {
        if (end > log.size()) {
            return Optional.of("it ends at " + end + ", beyond " + log.size());
        }
        for (var record : records.entrySet()) {
            if (record.getKey() >= end || !log.get(record.getKey()).content.equals(record.getValue())) {
                return Optional.of("offset " + record.getKey() + " differs");
            }
        }
        return IntStream.range(0, end)
                .filter(offset ->
                        !records.containsKey(offset) && !log.get(offset).isRemovable(timeMs))
                .filter(offset -> !compacted || offset < start || !isObsolete(log, offset))
                .mapToObj(offset -> "offset " + offset + " is missing")
                .findFirst();
    }

    /** Whether the latest value of the record's key is the same without it. */
    private boolean isObsolete(List<Entry> log, int offset) {
        Entry.Content content = log.get(offset).content;
        return successor(log.subList(0, end), offset).isPresent()
                || (content.value() == null
                        && records.headMap(offset).values().stream()
                                .noneMatch(each -> each.key().equals(content.key())));
    }

    /** A copy that lags behind a compacted log can lack a record and also the one that replaced it. */
    void excuseReplacedBeyondTheEnd(List<Entry> log) {
        for (int offset = 0; offset < Math.min(end, log.size()); offset++) {
            Entry entry = log.get(offset);
            if (!records.containsKey(offset)
                    && successor(log.subList(0, Math.min(end, log.size())), offset)
                            .isEmpty()) {
                successor(log, offset).ifPresent(later -> entry.allowRemoval(later.sentMs));
            }
        }
    }

    private static Optional<Entry> successor(List<Entry> log, int offset) {
        String key = log.get(offset).content.key();
        return log.stream()
                .skip(offset + 1L)
                .filter(each -> each.content.key().equals(key))
                .findFirst();
    }
}
