// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import io.tidemark.simulator.history.History;
import io.tidemark.simulator.history.PollOperation;
import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.simulator.history.SendOperation;
import java.util.List;
import java.util.function.Consumer;

/**
 * A value observed at an offset, in an acknowledgement or a read.
 *
 * @param operation position of the operation in the history; -1 for the combined final read, whose polls were visited earlier
 */
record Sighting(int partition, long offset, long value, long operation) {
    private static final long LAST_READ = -1;

    /** Visits every sighting in a history: the acknowledgements, then the polls, then the final reads. */
    static void forEach(History history, Consumer<Sighting> action) {
        for (SendOperation send : history.sends()) {
            if (send.isPlaced()) {
                action.accept(new Sighting(send.partition(), send.offset(), send.value(), send.index()));
            }
        }
        forEachRead(history, action);
    }

    /** Visits the sightings of a history's polls and final reads. */
    static void forEachRead(History history, Consumer<Sighting> action) {
        for (PollOperation poll : history.polls()) {
            show(poll.partition(), poll.records(), poll.index(), action);
        }
        history.finalReads().forEach((partition, records) -> show(partition, records, LAST_READ, action));
    }

    private static void show(int partition, List<Seen> records, long operation, Consumer<Sighting> action) {
        for (Seen seen : records) {
            action.accept(new Sighting(partition, seen.offset(), seen.value(), operation));
        }
    }

    @Override
    public String toString() {
        String place = operation == LAST_READ ? "[last read]" : "[op " + operation + "]";
        return "value " + value + " at offset " + offset + " of partition " + partition + " in " + place;
    }
}
