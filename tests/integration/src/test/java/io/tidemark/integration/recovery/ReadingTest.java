// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The model's comparison of logs accepts what cleanup may remove, and nothing else. */
class ReadingTest {
    private final List<Entry> log = List.of(entry("a", "1"), entry("b", "2"), entry("a", "3"), entry("b", null));

    @Test
    void aCopyMayLagButNotDifferOrRunAhead() {
        assertThat(reading(0, 2, 0, 1).mismatch(log, 0, false)).isEmpty();
        assertThat(reading(0, 2, 0, 1).mismatch(List.of(log.get(0), entry("b", "x")), 0, false))
                .contains("offset 1 differs");
        assertThat(reading(0, 2, 0, 1).mismatch(log.subList(0, 1), 0, false)).contains("it ends at 2, beyond 1");
    }

    @Test
    void aTrimOfAnotherHistoryExcusesOnlyItsOffsetsAndOnlyFromThen() {
        Log held = new Log(log, -1, false);
        Log other = new Log(List.of(entry("x", "1"), entry("x", "2")), -1, false);
        other.entries().get(0).allowRemoval(100);

        assertThat(other.lacks(held.withRemovalsOf(other, 100), 100)).containsExactly(1, 2, 3);
        assertThat(other.lacks(held.withRemovalsOf(other, 99), 99)).containsExactly(0, 1, 2, 3);
    }

    @Test
    void aRecordMayBeMissingOnlyAfterItsRemoval() {
        log.get(0).allowRemoval(100);
        assertThat(reading(1, 2, 1).mismatch(log, 100, false)).isEmpty();
        assertThat(reading(1, 2, 1).mismatch(log, 99, true)).contains("offset 0 is missing");
    }

    @Test
    void compactionKeepsTheLatestValueOfEachKey() {
        assertThat(reading(0, 4, 2).mismatch(log, 0, true)).isEmpty();
        assertThat(reading(0, 4, 2).mismatch(log, 0, false)).contains("offset 0 is missing");
        assertThat(reading(0, 4, 0, 3).mismatch(log, 0, true)).contains("offset 2 is missing");
        assertThat(reading(0, 4, 1, 2).mismatch(log, 0, true))
                .as("a deleted key is back")
                .contains("offset 3 is missing");
    }

    private Reading reading(long start, int end, int... offsets) {
        SortedMap<Integer, Entry.Content> records = new TreeMap<>();
        IntStream.of(offsets).forEach(offset -> records.put(offset, log.get(offset).content));
        return new Reading(start, end, records, -1);
    }

    private static Entry entry(String key, @Nullable String value) {
        return new Entry(new Entry.Content(0, key, value), 0, 0);
    }
}
