// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.history;

import io.tidemark.simulator.history.PollOperation.Seen;
import java.util.List;

/** One part of an operation; Jepsen calls it a micro-operation. */
public sealed interface Step {
    /**
     * A value that was sent.
     *
     * @param partition partition
     * @param value the value, unique in the history
     * @param offset the offset in the response; -1 for none
     * @param outcome the result that the client saw
     */
    record Sent(int partition, long value, long offset, Outcome outcome) implements Step {}

    /**
     * The records polled from one partition.
     *
     * @param partition partition
     * @param records offsets and values as returned
     */
    record Polled(int partition, List<Seen> records) implements Step {
        /** The last of the records, of which there must be one. */
        public Seen last() {
            return records.get(records.size() - 1);
        }
    }

    /**
     * An offset lookup.
     *
     * @param partition partition
     * @param timestampMs the requested timestamp, milliseconds since 1970-01-01 UTC; -1 for earliest and latest
     * @param offset the returned offset; -1 for none
     */
    record Listed(int partition, long timestampMs, long offset) implements Step {}

    /**
     * A new set of partitions to read.
     *
     * @param partitions the set
     * @param fromBeginning whether all of them are read from the log start, else those kept keep their positions
     */
    record Assigned(List<Integer> partitions, boolean fromBeginning) implements Step {}

    /**
     * A request to delete records.
     *
     * @param partition partition
     * @param beforeOffset the offset below which records are deleted
     */
    record Trimmed(int partition, long beforeOffset) implements Step {}

    /**
     * A value of a register of the metadata, written or read.
     *
     * @param name which register
     * @param value the value; {@link #NONE} for none
     * @param before the value that a conditional write expects, or {@link #ANY} for any; a read expects none
     */
    record Register(String name, long value, long before) implements Step {
        /** No value. */
        public static final long NONE = -1;
        /** Matches any value. */
        public static final long ANY = -2;

        /** A step on the config register, whose writes are unconditional. */
        public Register(long value) {
            this("config", value, ANY);
        }
    }

    /**
     * A member's assignment in one generation of its group. The member has released any earlier partition that is not listed.
     *
     * @param group the group
     * @param generation the generation
     * @param partitions the partitions that it owns
     */
    record Owned(String group, int generation, List<Integer> partitions) implements Step {}

    /**
     * An offset that was committed, or reported as committed.
     *
     * @param group the group
     * @param partition partition
     * @param generation generation of the member that commits; -1 for none
     * @param offset the offset; -1 for none
     */
    record Committed(String group, int partition, int generation, long offset) implements Step {}
}
