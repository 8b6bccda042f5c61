// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.history;

/**
 * One attempt to write one value, as its client saw it.
 *
 * @param index position of the operation's invocation in the history
 * @param process the client
 * @param partition partition written to
 * @param value the value, unique in the whole history
 * @param invokedNanos when it was invoked, on the history's single monotonic clock
 * @param completedNanos when its outcome became known, or when the client stopped waiting
 * @param outcome the result that the client saw
 * @param offset the offset in the response; -1 for none
 */
public record SendOperation(
        long index,
        int process,
        int partition,
        long value,
        long invokedNanos,
        long completedNanos,
        Outcome outcome,
        long offset) {

    /** Its operation's position in the history, in the form that anomalies use. */
    public String place() {
        return Operation.place(index);
    }

    @Override
    public String toString() {
        return place() + " value " + value + " to partition " + partition + " by process " + process + " from "
                + invokedNanos + " to " + completedNanos + " ns, " + outcome + ", offset " + offset;
    }

    /** Whether the write was acknowledged with a known offset. */
    public boolean isPlaced() {
        return outcome == Outcome.OK && offset >= 0;
    }
}
