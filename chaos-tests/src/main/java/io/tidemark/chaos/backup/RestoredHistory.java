// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.backup;

import io.tidemark.simulator.history.History;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.simulator.history.SendOperation;
import io.tidemark.simulator.invariant.AcknowledgedRecordsSurvive;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/** Compares a restored topic, by partition, with what the clients saw. */
record RestoredHistory(History history, SortedMap<Integer, List<Seen>> restored) {
    /** For a restore to the end: every acknowledged record is at its offset, and the logs equal the final read. */
    List<String> differencesAtEnd() {
        List<String> found = new ArrayList<>(
                new AcknowledgedRecordsSurvive().violations(new History(history.operations(), restored)));
        history.finalReads().forEach((partition, source) -> {
            if (!source.equals(restored.get(partition))) {
                found.add("partition " + partition + " differs from the final read of " + source.size() + " records");
            }
        });
        return found;
    }

    /**
     * For a restore to a time within the given range: each untrimmed log is a prefix of the final one, with everything
     * acknowledged before the range and nothing sent after it.
     */
    List<String> differencesBetween(long fromNanos, long toNanos) {
        List<String> found = new ArrayList<>();
        Set<Long> values = new HashSet<>();
        restored.forEach((partition, log) -> {
            log.forEach(record -> values.add(record.value()));
            List<Seen> source = history.finalRead(partition);
            if (history.isReadBack(partition)
                    && !history.isTrimmed(partition)
                    && !log.equals(source.subList(0, Math.min(log.size(), source.size())))) {
                found.add("partition " + partition + " is not a prefix of the final read");
            }
        });
        for (SendOperation send : history.sends()) {
            boolean required = send.outcome() == Outcome.OK
                    && send.completedNanos() < fromNanos
                    && !history.isTrimmed(send.partition());
            if (values.contains(send.value()) ? send.invokedNanos() > toNanos : required) {
                found.add((required ? "missing at the restored time: " : "sent after the restored time: ") + send);
            }
        }
        return found;
    }
}
