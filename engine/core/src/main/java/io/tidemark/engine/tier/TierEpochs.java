// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.engine.log.TierBounds;
import io.tidemark.engine.log.TierInputs;
import io.tidemark.engine.replication.Effects;
import io.tidemark.engine.replication.EpochHistory;
import io.tidemark.engine.replication.PartitionReplica;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRecord;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The leader epochs of tiered records. Two logs that have the same epoch at an offset are equal up to it. */
public final class TierEpochs {
    private TierEpochs() {}

    /**
     * A closed row has no records, and says nothing about the log start. Under a recovered row, no disk's start passes for the
     * partition's, because readers would skip what the store may still have.
     */
    public static TierBounds bounds(TierRecord row) {
        TierContent content = row.getClosed() ? Tiers.emptyAt(0) : row.getContent();
        SortedMap<Integer, Long> epochStarts = new TreeMap<>();
        of(content).starts().forEach(start -> epochStarts.put(start.leaderEpoch(), start.startOffset()));
        return new TierBounds(
                content.getStartOffset(),
                content.getEndOffset(),
                row.getClosed() ? Long.MAX_VALUE : row.getLooseEndOffset(),
                row.getRecovered(),
                epochStarts,
                phase(row));
    }

    /** Where a replica takes its bounds. */
    @SuppressWarnings("unchecked") // A class literal has no type argument.
    public static TierInputs<Effects> inputsOf(PartitionReplica replica) {
        return replica.part(TierInputs.class);
    }

    private static TierBounds.Phase phase(TierRecord row) {
        if (!Tiers.isLeaving(row)) {
            return TierBounds.Phase.ON;
        }
        return row.getLeavingStartSettled() ? TierBounds.Phase.SETTLED : TierBounds.Phase.LEAVING;
    }

    static EpochHistory of(TierContent content) {
        EpochHistory history = new EpochHistory();
        for (int i = 0; i < content.getEpochsCount(); i++) {
            history.assign(content.getEpochs(i), content.getEpochOffsets(i));
        }
        return history;
    }

    /** Gives the next content the old epochs, and the local ones from the old end to its own. */
    static void write(TierContent old, List<EpochHistory.Start> local, TierContent.Builder next) {
        EpochHistory history = of(old);
        for (EpochHistory.Start start : local) {
            if (start.leaderEpoch() > history.latest().orElse(-1)) {
                history.assign(start.leaderEpoch(), Math.max(start.startOffset(), old.getEndOffset()));
            }
        }
        history.truncateFromEnd(next.getEndOffset());
        history.truncateFromStart(next.getStartOffset());
        List<EpochHistory.Start> starts = history.starts();
        starts.stream()
                .skip(Math.max(0, starts.size() - Tiers.EPOCHS_MAX))
                .forEach(start -> next.addEpochs(start.leaderEpoch()).addEpochOffsets(start.startOffset()));
    }

    /** The end of the part of a root that a log continues. The log cannot contradict what lies below its local start. */
    public static long agreedEnd(TierContent root, EpochHistory local, long localStartOffset, long logEndOffset) {
        EpochHistory uploaded = of(root);
        long endOffset = Math.min(root.getEndOffset(), logEndOffset);
        while (endOffset > localStartOffset) {
            long last = endOffset - 1;
            if (uploaded.leaderEpochAt(last) >= 0 && uploaded.leaderEpochAt(last) == local.leaderEpochAt(last)) {
                break;
            }
            endOffset = Math.max(localStartOffset, Math.max(epochStart(uploaded, last), epochStart(local, last)));
        }
        return endOffset;
    }

    private static long epochStart(EpochHistory history, long offset) {
        return history.starts().stream()
                .mapToLong(EpochHistory.Start::startOffset)
                .filter(start -> start <= offset)
                .max()
                .orElse(0);
    }
}
