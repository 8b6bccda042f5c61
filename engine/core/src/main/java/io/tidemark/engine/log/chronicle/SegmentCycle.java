// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.chronicle.files.QueueHeader;
import net.openhft.chronicle.queue.RollCycle;
import net.openhft.chronicle.queue.rollcycles.RollCycleArithmetic;

/**
 * The roll cycle of a partition's queue: the cycle number is the segment number. Pass it to {@code
 * SingleChronicleQueueBuilder.rollCycle} to read a partition with Chronicle Queue's own tailer; {@code
 * docs/internals/storage-format.md} describes the excerpts.
 */
public final class SegmentCycle implements RollCycle {
    private static final int CYCLE_MS = 1000;

    static {
        // The monitor's thread needs a library that is not shipped. Every program that opens a queue passes here first.
        System.getProperties().putIfAbsent("chronicle.disk.monitor.disable", "true");
    }

    private final RollCycleArithmetic arithmetic =
            RollCycleArithmetic.of(QueueHeader.INDEX_COUNT, QueueHeader.INDEX_SPACING);

    /** Creates the roll cycle; all instances are equivalent. */
    public SegmentCycle() {}

    @Override
    public String format() {
        return "yyyyMMdd-HHmmss'P'";
    }

    @Override
    public int lengthInMillis() {
        return CYCLE_MS;
    }

    @Override
    public int defaultIndexCount() {
        return arithmetic.indexCount();
    }

    @Override
    public int defaultIndexSpacing() {
        return arithmetic.indexSpacing();
    }

    @Override
    public long toIndex(int cycle, long sequenceNumber) {
        return arithmetic.toIndex(cycle, sequenceNumber);
    }

    @Override
    public long toSequenceNumber(long index) {
        return arithmetic.toSequenceNumber(index);
    }

    @Override
    public int toCycle(long index) {
        return arithmetic.toCycle(index);
    }

    @Override
    public long maxMessagesPerCycle() {
        return arithmetic.maxMessagesPerCycle();
    }
}
