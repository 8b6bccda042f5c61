// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.history;

import java.util.List;

/**
 * An operation with its completion.
 *
 * @param index position of its invocation in the history
 * @param process the client; one operation at a time, and never another after {@link Outcome#INFO}
 * @param function the kind of operation
 * @param invokedNanos when it was invoked, on the history's single monotonic clock
 * @param completedNanos when its outcome became known, or when the client stopped waiting
 * @param outcome the result that the client saw
 * @param steps its steps, with their results
 */
public record Operation(
        long index,
        int process,
        Function function,
        long invokedNanos,
        long completedNanos,
        Outcome outcome,
        List<Step> steps) {

    /** Its position in the history, in the form that anomalies use. */
    public String place() {
        return place(index);
    }

    static String place(long index) {
        return "[op " + index + "]";
    }

    @Override
    public String toString() {
        return place() + " " + function + " of process " + process + " from " + invokedNanos + " to " + completedNanos
                + " ns, " + outcome + ": " + steps;
    }

    /** Kinds of operations. */
    public enum Function {
        /** Assigns a new set of partitions to read. */
        ASSIGN,
        /** Sends values. */
        SEND,
        /** Polls records. */
        POLL,
        /** Looks up the end offset of a partition. */
        LATEST,
        /** Looks up the start offset of a partition. */
        EARLIEST,
        /** Looks up the first offset at or after a timestamp. */
        TIME,
        /** Deletes records. */
        TRIM,
        /** Writes a register of the metadata. */
        WRITE,
        /** Reads a register of the metadata. */
        READ,
        /** Joins a group, or receives an assignment in a new generation. */
        JOIN,
        /** Commits offsets of a group. */
        COMMIT,
        /** Fetches the committed offsets of a group. */
        COMMITTED
    }
}
