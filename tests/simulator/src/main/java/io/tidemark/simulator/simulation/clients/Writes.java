// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.simulator.history.Operation;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.simulator.history.Step;
import io.tidemark.simulator.simulation.cluster.Prng;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Generates the clients' values and producer ids, and records the history of their writes and reads. */
public final class Writes {
    static final long TIMESTAMP_MS = 1_700_000_000_000L;

    private final BatchBuilder builder = new BatchBuilder(Compression.NONE);
    private final Map<PartitionKey, List<Operation>> operations = new TreeMap<>();
    private final boolean keyed;
    private final double tombstoneChance;
    private long lastValue;
    private long lastProducerId = 1000;

    /** @param keyed whether records have keys, with some tombstones and some values above 1 KiB among them */
    public Writes(boolean keyed) {
        this(keyed, true);
    }

    Writes(boolean keyed, boolean hasTombstones) {
        this.keyed = keyed;
        this.tombstoneChance = hasTombstones ? 0.2 : 0;
    }

    /** A batch whose outcome is known or will remain unknown. */
    record Done(
            int process,
            long firstValue,
            int count,
            long invokedNanos,
            long completedNanos,
            Outcome outcome,
            long baseOffset) {}

    /** Reserves the given number of unused values and returns the first. */
    long values(int count) {
        long first = lastValue + 1;
        lastValue += count;
        return first;
    }

    long lastTimestampMs() {
        return TIMESTAMP_MS + lastValue;
    }

    /** An unused producer id, which encodes the acks of its writes. */
    long producerId(int acks) {
        lastProducerId += 2;
        return lastProducerId + (acks < 0 ? 0 : 1);
    }

    public static boolean asksForAll(long producerId) {
        return producerId % 2 == 0;
    }

    ByteBuffer encode(long firstValue, int count) {
        builder.clear();
        for (int i = 0; i < count; i++) {
            append(firstValue + i);
        }
        return builder.build(0, 0);
    }

    /** Most records overwrite a few hot keys, so whole batches vanish; the cold keys keep a lost value visible. */
    private void append(long number) {
        Prng prng = new Prng(number);
        byte[] key = {(byte) prng.below(prng.chance(0.7) ? 3 : 100)};
        int valueBytes = keyed && prng.chance(0.01) ? 1_100 : Long.BYTES;
        byte[] value = keyed && prng.chance(tombstoneChance)
                ? null
                : ByteBuffer.allocate(valueBytes).putLong(number).array();
        builder.append(TIMESTAMP_MS + number, keyed ? key : null, value, List.of());
    }

    /** The number that a record was written for. A tombstone carries it in its timestamp only. */
    static long numberOf(@Nullable ByteBuffer value, long timestampMs) {
        return value == null ? timestampMs - TIMESTAMP_MS : value.getLong(value.position());
    }

    void record(PartitionKey key, Done done) {
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < done.count(); i++) {
            steps.add(new Step.Sent(
                    0, done.firstValue() + i, done.baseOffset() < 0 ? -1 : done.baseOffset() + i, done.outcome()));
        }
        long completedNanos = done.outcome() == Outcome.INFO ? Long.MAX_VALUE : done.completedNanos();
        List<Operation> list = list(key);
        list.add(new Operation(
                list.size(),
                done.process(),
                Operation.Function.SEND,
                done.invokedNanos(),
                completedNanos,
                done.outcome(),
                steps));
    }

    void recordPoll(PartitionKey key, int process, long nowNanos, List<Seen> seen) {
        List<Operation> list = list(key);
        List<Step> steps = List.of(new Step.Polled(0, seen));
        list.add(new Operation(list.size(), process, Operation.Function.POLL, nowNanos, nowNanos, Outcome.OK, steps));
    }

    private List<Operation> list(PartitionKey key) {
        return operations.computeIfAbsent(key, unused -> new ArrayList<>());
    }

    /** Returns the client operations on a partition, in order of completion. */
    public List<Operation> operations(PartitionKey key) {
        return operations.getOrDefault(key, List.of());
    }
}
