// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The ledger of one log: its records, and those that each retraction selected when it was made. It never reads a cluster's rows. */
final class HiddenRecords {
    /** Values are unique within a history. */
    record Written(int offset, long producerId, String value) {}

    private final List<Written> records = new ArrayList<>();
    private final Map<String, Set<Written>> active = new LinkedHashMap<>();

    HiddenRecords copy() {
        HiddenRecords copy = new HiddenRecords();
        copy.records.addAll(records);
        copy.active.putAll(active);
        return copy;
    }

    List<Written> records() {
        return List.copyOf(records);
    }

    /** The retractions that hide a record of this log. */
    List<String> retractions() {
        return active.entrySet().stream()
                .filter(each -> records.stream().anyMatch(each.getValue()::contains))
                .map(Map.Entry::getKey)
                .toList();
    }

    void add(Written record) {
        records.add(record);
    }

    void retract(String id, Predicate<Written> selection) {
        active.put(id, records.stream().filter(selection).collect(Collectors.toSet()));
    }

    void reinstate(String id) {
        active.remove(id);
    }

    /** Loses records, as in a failover or a restore. The retractions stay. */
    void keepOnly(Predicate<Written> survives) {
        records.removeIf(survives.negate());
    }

    /** What a consumer gets from an offset on, by offset. */
    Map<Integer, String> visible(long startOffset) {
        return records.stream()
                .filter(record -> record.offset() >= startOffset && !isHidden(record))
                .collect(Collectors.toMap(Written::offset, Written::value));
    }

    List<String> hiddenValues() {
        return active.values().stream().flatMap(Set::stream).map(Written::value).toList();
    }

    private boolean isHidden(Written record) {
        return active.values().stream().anyMatch(selected -> selected.contains(record));
    }
}
