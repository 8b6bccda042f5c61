// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.record.RecordBatch;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.wire.RetractedSpans;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Covers one partition's selected records, and no others, with few spans. Spans for any producer end at every other record, and a
 * producer's spans only at its own. It builds both kinds, each up to a retraction's limit, and returns the shorter list. Pure.
 *
 * <p>Every span has the records of one leader epoch, which tells them from others that have had their offsets.
 */
final class SpanBuilder {
    private final int partition;
    private final Runs ofAny = new Runs(false);
    private final Runs byProducer = new Runs(true);
    private int leaderEpoch;

    /** A selection of producers gets only spans that name them. */
    SpanBuilder(int partition, boolean namesProducers) {
        this.partition = partition;
        ofAny.isDropped = namesProducers;
    }

    /** The next records of the log are selected. */
    void hide(long startOffset, long endOffset, LogBatch batch) {
        if (RecordBatch.leaderEpoch(batch.bytes()) != leaderEpoch) {
            leaderEpoch = RecordBatch.leaderEpoch(batch.bytes());
            ofAny.open.clear();
            byProducer.open.clear();
        }
        ofAny.extend(startOffset, endOffset, 0, batch);
        byProducer.extend(startOffset, endOffset, batch.producerId(), batch);
    }

    /** The next records of the log stay visible. */
    void keep(long producerId) {
        ofAny.open.clear();
        byProducer.open.remove(producerId);
    }

    /** In order of their start; empty if there are too many. */
    Optional<List<RetractedSpan>> build() {
        return Stream.of(ofAny, byProducer)
                .filter(runs -> !runs.isDropped)
                .reduce((any, named) -> any.all.size() <= named.all.size() ? any : named)
                .map(runs -> runs.all.stream().map(RetractedSpan.Builder::build).toList());
    }

    private final class Runs {
        final boolean namesProducers;
        final List<RetractedSpan.Builder> all = new ArrayList<>();
        final Map<Long, RetractedSpan.Builder> open = new HashMap<>();
        boolean isDropped;

        Runs(boolean namesProducers) {
            this.namesProducers = namesProducers;
        }

        void extend(long startOffset, long endOffset, long producerId, LogBatch batch) {
            RetractedSpan.Builder span = open.get(producerId);
            isDropped |= span == null && all.size() == RetractedSpans.SPANS_MAX;
            if (isDropped) {
                all.clear();
                open.clear();
                return;
            } else if (span == null) {
                span = RetractedSpan.newBuilder()
                        .setPartition(partition)
                        .setStartOffset(startOffset)
                        .setArrivedFromMs(batch.arrivalMs())
                        .setLeaderEpoch(leaderEpoch);
                all.add(namesProducers ? span.setProducerId(producerId) : span);
                open.put(producerId, span);
            }
            span.setEndOffset(endOffset).setArrivedUntilMs(Math.max(span.getArrivedUntilMs(), batch.arrivalMs()));
            if (!batch.isExact()) {
                // Another copy may have the earlier, original time.
                span.clearArrivedFromMs();
            }
        }
    }
}
