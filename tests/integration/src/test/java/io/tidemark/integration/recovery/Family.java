// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Everything that a history has done under one topic name, in either cluster and in any incarnation. */
final class Family {
    private final Map<Integer, List<List<Entry>>> versions = new HashMap<>();
    private final Map<Integer, List<Entry>> inDoubt = new HashMap<>();
    private final Map<Integer, Long> highestCommits = new HashMap<>();

    void add(int partition, List<Entry> log) {
        versions.computeIfAbsent(partition, number -> new ArrayList<>()).add(0, log);
    }

    /** The partition's log after each write, newest first. Any copy must be the beginning of one of them. */
    List<List<Entry>> versions(int partition) {
        return versions.getOrDefault(partition, List.of());
    }

    void allowRemovalOfAll(long timeMs) {
        versions.values().stream()
                .flatMap(List::stream)
                .flatMap(List::stream)
                .forEach(entry -> entry.allowRemoval(timeMs));
    }

    void committed(int partition, long offset) {
        highestCommits.merge(partition, offset, Math::max);
    }

    /** This log ends with a write whose outcome is unknown. */
    void addInDoubt(int partition, List<Entry> log) {
        add(partition, log);
        inDoubt.put(partition, log);
    }

    /** The known entries, and a write in doubt that follows them if the log has grown by just as much. */
    List<Entry> resolve(int partition, List<Entry> known, int end) {
        List<Entry> log = inDoubt.getOrDefault(partition, List.of());
        return log.size() == end
                        && end > known.size()
                        && log.subList(0, known.size()).equals(known)
                ? log
                : known;
    }

    long highestCommit(int partition) {
        return highestCommits.getOrDefault(partition, -1L);
    }
}
