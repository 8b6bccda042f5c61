// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Generates one client's next operations. Values come from a counter shared by all generators, so each is unique. */
public final class Generator {
    private static final int MOST_SENDS = 6;
    /** Bursts make longer batches. */
    private static final int BURST_ONE_IN = 8;

    private static final int MOST_BURST_SENDS = 48;
    private static final int VALUE_INTERVAL_MS = 15;
    private static final int REASSIGN_ONE_IN = 64;
    /** The last partition is trimmed repeatedly and should be empty most of the time. */
    private static final int LAST_ONE_IN = 4;

    private static final int LARGE_VALUES = 3;
    private static final long LARGE_STEP_MS = 1_500;

    private final SplittableRandom random;
    private final AtomicLong nextValue;
    private final int partitionCount;
    private long largeIntervalMs = LARGE_STEP_MS;
    private long sinceLargeMs;

    public Generator(long seed, AtomicLong nextValue, int partitionCount) {
        this.random = new SplittableRandom(seed);
        this.nextValue = nextValue;
        this.partitionCount = partitionCount;
    }

    /** Values for random partitions. More are due after a slow operation, so that a slow machine sees enough writes. */
    List<Step.Sent> sends(long sinceLastOperationMs) {
        List<Step.Sent> sends = new ArrayList<>();
        int count = 1 + random.nextInt(random.nextInt(BURST_ONE_IN) == 0 ? MOST_BURST_SENDS : MOST_SENDS);
        long due = Math.min(MOST_BURST_SENDS, sinceLastOperationMs / VALUE_INTERVAL_MS);
        for (int i = 0; i < Math.max(count, due); i++) {
            sends.add(new Step.Sent(partition(), nextValue.getAndIncrement(), -1, Outcome.INFO));
        }
        return sends;
    }

    /** How many of an operation's values are large, at most. Such operations become rarer, so that a long run fits its disks. */
    public int largeValues(long sinceLastOperationMs) {
        sinceLargeMs += sinceLastOperationMs;
        if (sinceLargeMs < largeIntervalMs) {
            return 0;
        }
        sinceLargeMs = random.nextLong(LARGE_STEP_MS);
        largeIntervalMs += LARGE_STEP_MS;
        return LARGE_VALUES;
    }

    /** A partition; each is twice as likely as the next, and the last one is rare. */
    int partition() {
        int partition = 0;
        while (partition < partitionCount - 1 && random.nextBoolean()) {
            partition++;
        }
        boolean isTooOften = partition == partitionCount - 1 && random.nextInt(LAST_ONE_IN) != 0;
        return isTooOften ? 0 : partition;
    }

    /** Picks all partitions, or a random subset that includes the lagging ones. */
    List<Integer> partitions(List<Integer> behind) {
        List<Integer> chosen = new ArrayList<>();
        boolean isWhole = random.nextInt(3) == 0;
        for (int partition = 0; partition < partitionCount; partition++) {
            if (isWhole || behind.contains(partition) || random.nextBoolean()) {
                chosen.add(partition);
            }
        }
        return chosen.isEmpty() ? List.of(partition()) : chosen;
    }

    boolean isTimeToReassign() {
        return random.nextInt(REASSIGN_ONE_IN) == 0;
    }

    /** Whether the client should crash now, given a mean time between crashes of {@code meanMs}. */
    boolean isTimeToCrash(long sinceLastOperationMs, long meanMs) {
        return random.nextDouble() < (double) sinceLastOperationMs / meanMs;
    }

    /** An exponentially distributed pause, in nanoseconds. */
    long pauseNanos(long meanMs) {
        return (long) (-Math.log(1 - random.nextDouble()) * meanMs * 1_000_000);
    }

    int below(int bound) {
        return random.nextInt(bound);
    }
}
