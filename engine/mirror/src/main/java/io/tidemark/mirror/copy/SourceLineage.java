// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.client.transfer.BatchMark;
import io.tidemark.client.transfer.follow.SourceEvent;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.v1.HistoryPosition;
import org.jspecify.annotations.Nullable;

/**
 * The point in the source's history at which a copy was last right. With it, the source itself can show that it has lost copied records,
 * even after it has deleted or compacted everything that could be compared.
 */
final class SourceLineage {
    private final Checkpoint checkpoint;
    private @Nullable HistoryPosition position;
    private long sequence;

    SourceLineage(Checkpoint checkpoint) {
        this.checkpoint = checkpoint;
        this.position = checkpoint.row().hasSourcePosition() ? checkpoint.row().getSourcePosition() : null;
    }

    @Nullable
    HistoryPosition position() {
        return position;
    }

    /** The checkpoint that further imports wait for, so that no batch is stored under the position of an earlier term. */
    long sequence() {
        return sequence;
    }

    /**
     * Takes a classified response, and returns what it means in the light of the source's own record.
     *
     * @param last the copy's last batch; null if it holds no records
     */
    SourceEvent onEvent(SourceEvent event, SourceRead read, @Nullable BatchMark last) {
        SourceRead.Lineage lineage = read instanceof SourceRead.Records records
                ? records.lineage()
                : read instanceof SourceRead.BelowStart below ? below.lineage() : null;
        if (lineage == null) {
            return event;
        }
        switch (event) {
            case RECORDS, TOMBSTONES_EXPIRED, VERIFIED -> {
                position = lineage.position();
                if (checkpoint.putSourcePosition(position)) {
                    sequence = checkpoint.row().getSequence();
                }
            }
            case TRIMMED, EVIDENCE_DELETED, EVIDENCE_COMPACTED -> {
                if (last != null && last.arrivalMs() > lineage.lostAfterMs()) {
                    return SourceEvent.ROLLED_BACK;
                }
            }
            default -> {}
        }
        return event;
    }
}
