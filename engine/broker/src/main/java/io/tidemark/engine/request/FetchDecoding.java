// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.record.BatchGrowth;
import io.tidemark.v1.FetchedPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The part of one fetch that may decompress, and so runs on a decoding thread: it splits batches, and makes plain records. */
final class FetchDecoding {
    private final boolean decodesRecords;
    private final int maxBytes;
    private final MemoryLimits limits;
    private final LongPredicate budget;
    private final List<FetchedPartition> partitions = new ArrayList<>();
    private long batchBytes;
    private long heldBytes;

    /** A read that cannot advance until the fetch has this much memory. */
    record Shortage(PartitionRead read, long neededBytes) {}

    /** @param budget tries to reserve this much memory in all */
    FetchDecoding(FetchSizes sizes, long storedBytes, LongPredicate budget) {
        this.decodesRecords = sizes.request().getDecodeRecords();
        this.maxBytes = sizes.maxBytes();
        this.limits = sizes.path().memory().limits();
        this.budget = budget;
        this.batchBytes = storedBytes;
        this.heldBytes = storedBytes;
    }

    /** Returns null once {@link #partitions} is complete. */
    @Nullable
    Shortage run(List<PartitionRead> reads) {
        boolean isFirst = true;
        for (PartitionRead read : reads) {
            long lackedBytes = read.needsSplit() ? split(read, isFirst) : 0;
            if (lackedBytes > 0 && isFirst) {
                return new Shortage(read, heldBytes + lackedBytes);
            }
            isFirst &= !read.hasBatches();
        }
        RecordDecoder decoder = new RecordDecoder(maxBytes, limits, bytes -> budget.test(heldBytes + bytes));
        for (PartitionRead read : reads) {
            partitions.add(
                    decodesRecords
                            ? decoder.decode(read.batches(), read.fetchOffset(), read.header())
                            : read.header().setBatches(read.batches()).build());
            if (decoder.lackedBytes() > 0) {
                return new Shortage(read, heldBytes + Math.max(decoder.lackedBytes(), maxBytes));
            }
        }
        return null;
    }

    /** The batches may grow into the room that the response and the partition have left. */
    private long split(PartitionRead read, boolean isFirst) {
        int storedBytes = read.batches().size();
        long roomBytes = Math.max(0, Math.min(maxBytes - batchBytes, read.maxBytes() - storedBytes));
        long lackedBytes = read.split(new BatchSplitter.Limits(
                storedBytes + roomBytes,
                isFirst,
                BatchGrowth.limit(limits.decompressedBytes()),
                bytes -> budget.test(heldBytes + bytes)));
        batchBytes += read.batches().size() - storedBytes;
        heldBytes += read.batches().size();
        return lackedBytes;
    }

    List<FetchedPartition> partitions() {
        return partitions;
    }

    /** The size of all batches, lent ones included. */
    long batchBytes() {
        return batchBytes;
    }

    /** What the batches keep alive. */
    long heldBytes() {
        return heldBytes;
    }
}
