// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.history;

import io.tidemark.simulator.history.Operation.Function;
import io.tidemark.simulator.history.PollOperation.Seen;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** All client operations of a run, and the final full read of every partition after all faults were healed. Immutable. */
public final class History {
    private final List<Operation> operations;
    private final List<SendOperation> sends = new ArrayList<>();
    private final List<PollOperation> polls = new ArrayList<>();
    private final Map<Integer, Long> trimmedBefore = new HashMap<>();
    private final SortedMap<Integer, List<Seen>> finalReads;

    /**
     * Creates a history from operations in order of completion.
     *
     * @param finalReads per partition all records from the log start to the end, in order
     */
    public History(List<Operation> operations, SortedMap<Integer, List<Seen>> finalReads) {
        this.operations = List.copyOf(operations);
        this.finalReads = finalReads;
        for (Operation operation : this.operations) {
            for (Step step : operation.steps()) {
                flatten(operation, step);
            }
        }
    }

    private void flatten(Operation operation, Step step) {
        if (step instanceof Step.Sent sent) {
            sends.add(new SendOperation(
                    operation.index(),
                    operation.process(),
                    sent.partition(),
                    sent.value(),
                    operation.invokedNanos(),
                    operation.completedNanos(),
                    sent.outcome(),
                    sent.offset()));
        } else if (step instanceof Step.Polled polled) {
            polls.add(new PollOperation(
                    operation.index(),
                    operation.process(),
                    polled.partition(),
                    operation.completedNanos(),
                    polled.records()));
        } else if (step instanceof Step.Trimmed trimmed) {
            trimmedBefore.merge(trimmed.partition(), trimmed.beforeOffset(), Math::max);
        }
    }

    /** All operations in order of completion. */
    public List<Operation> operations() {
        return operations;
    }

    /** Operations of one kind, in order of completion. */
    public List<Operation> operations(Function function) {
        return operations.stream()
                .filter(operation -> operation.function() == function)
                .toList();
    }

    /** All writes, value by value. */
    public List<SendOperation> sends() {
        return sends;
    }

    /** All polls, including those of operations that failed later, since their data was still returned. */
    public List<PollOperation> polls() {
        return polls;
    }

    /** The last full reads by partition. */
    public SortedMap<Integer, List<Seen>> finalReads() {
        return finalReads;
    }

    /** Whether the partition has a final read to its end. Without one, none of its records counts as lost. */
    public boolean isReadBack(int partition) {
        return finalReads.containsKey(partition);
    }

    /** The last full read of a partition; empty when there was none. */
    public List<Seen> finalRead(int partition) {
        return finalReads.getOrDefault(partition, List.of());
    }

    /** Whether the record at an offset may have been deleted. An unknown offset, -1, matches any offset. */
    public boolean mayBeTrimmed(int partition, long offset) {
        return offset < trimmedBefore.getOrDefault(partition, -1L);
    }

    /** Whether any records of the partition were deleted. */
    public boolean isTrimmed(int partition) {
        return trimmedBefore.containsKey(partition);
    }

    /** Number of values whose write was acknowledged. */
    public long acknowledgedCount() {
        return sends.stream().filter(send -> send.outcome() == Outcome.OK).count();
    }
}
