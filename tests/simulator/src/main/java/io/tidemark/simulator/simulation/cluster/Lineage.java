// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The history of the logs that end in one leader epoch: the batches that its leader had when it began, and those that it has
 * appended. An unclean election makes another lineage the committed one, but changes none.
 */
public final class Lineage {
    private final AppendedBatches appended;
    /** The leader epoch of the batches from each offset on. It begins at 0. */
    private final NavigableMap<Long, Integer> epochs;

    Lineage(AppendedBatches appended, NavigableMap<Long, Integer> epochs) {
        this.appended = appended;
        this.epochs = epochs;
    }

    /** The lineage of a leader that continued this one at an offset. */
    Lineage fork(long offset, int leaderEpoch) {
        NavigableMap<Long, Integer> forked = new TreeMap<>(epochs.headMap(offset, false));
        forked.put(offset, leaderEpoch);
        return new Lineage(appended, forked);
    }

    /** Visits its batches from one offset on that begin below another, even deleted ones, and returns where they end. */
    public long replay(long fromOffset, long endOffset, Consumer<ByteBuffer> visitor) {
        long offset = fromOffset;
        while (offset < endOffset) {
            ByteBuffer batch = appended.exactly(offset, epochAt(offset));
            if (batch == null) {
                break;
            }
            visitor.accept(batch.duplicate());
            offset = RecordBatch.endOffset(batch);
        }
        return offset;
    }

    /** Whether its part below an offset lacks a marker of a producer that a leader before the given epoch appended. */
    public boolean lacksMarker(long producerId, long endOffset, int beforeEpoch) {
        return appended.markersOf(producerId).anyMatch(marker -> lacks(marker, endOffset, beforeEpoch));
    }

    /** The batches of leaders before the given epoch that its part below an offset lacks, in no order. */
    public Stream<ByteBuffer> lacked(long endOffset, int beforeEpoch) {
        return appended.all()
                .filter(batch -> lacks(batch, endOffset, beforeEpoch))
                .map(ByteBuffer::duplicate);
    }

    private boolean lacks(ByteBuffer batch, long endOffset, int beforeEpoch) {
        long offset = RecordBatch.baseOffset(batch);
        int leaderEpoch = RecordBatch.leaderEpoch(batch);
        return leaderEpoch < beforeEpoch && (offset >= endOffset || epochAt(offset) != leaderEpoch);
    }

    private int epochAt(long offset) {
        return Objects.requireNonNull(epochs.floorEntry(offset)).getValue();
    }
}
