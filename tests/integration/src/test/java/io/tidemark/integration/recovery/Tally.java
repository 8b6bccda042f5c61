// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/** Counts what a run has exercised, so that it cannot pass by skipping its steps. Thread-safe. */
final class Tally {
    private final Map<String, Long> counts = new ConcurrentSkipListMap<>();

    void add(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    Set<String> seen() {
        return counts.keySet();
    }

    @Override
    public String toString() {
        return counts.entrySet().stream()
                .map(count -> String.format(Locale.ROOT, "%9d %s", count.getValue(), count.getKey()))
                .collect(Collectors.joining("\n"));
    }
}
