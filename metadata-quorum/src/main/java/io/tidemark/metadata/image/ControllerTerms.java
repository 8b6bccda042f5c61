// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import io.tidemark.v1.ClusterHistory;
import io.tidemark.v1.ControllerTerm;
import io.tidemark.v1.HistoryPosition;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The recent terms of a cluster's controllers. A cluster that starts from older disks repeats its epochs, indices and offsets, but not
 * the random id of a term. A copy that has stored a {@link HistoryPosition} can therefore ask whether the cluster still has it.
 *
 * <p>For example, the disks are copied in term A at index 40, and the cluster continues to index 50 and term B. Started from the copy,
 * it records term C, whose predecessor ended at index 40. The positions (A, 50) and (B, 60) are then lost, and (A, 30) is kept.
 */
public record ControllerTerms(ClusterImage image) {
    /** The most terms that a cluster keeps. */
    public static final int ROWS_MAX = 1_000;

    /** By the time of their start. */
    public static final Table<Long, ControllerTerm> TABLE =
            Table.of("controller_terms", ControllerTerm.parser(), ControllerTerm::getStartedMs);

    /** What has become of a position. */
    public enum Fate {
        /** The position is empty, or older than every term that is kept. */
        UNKNOWN,
        /** It is part of this history. */
        KEPT,
        /** It is the last one before a stop. What happened there without a change of the metadata may be lost. */
        LAST_BEFORE_STOP,
        /** The cluster has started from disks that are older. */
        LOST,
        /** Its term is later than this image: the image lags, or the position is a clone's. */
        AHEAD
    }

    /** Null before the first term. */
    public @Nullable ControllerTerm last() {
        return rows().isEmpty() ? null : rows().lastEntry().getValue();
    }

    /** The position of the image; null before the first term. */
    public @Nullable HistoryPosition position() {
        ControllerTerm term = last();
        return term == null
                ? null
                : HistoryPosition.newBuilder()
                        .setTermId(term.getId())
                        .setTermStartedMs(term.getStartedMs())
                        .setIndex(image.index())
                        .build();
    }

    public Fate fate(HistoryPosition position) {
        if (position.getTermStartedMs() == 0 || rows().isEmpty() || isForgotten(position)) {
            return Fate.UNKNOWN;
        }
        ControllerTerm own = rows().get(position.getTermStartedMs());
        boolean isKnown = own != null && own.getId() == position.getTermId();
        Map.Entry<Long, ControllerTerm> next = rows().higherEntry(position.getTermStartedMs());
        if (next == null) {
            return isKnown ? Fate.KEPT : Fate.AHEAD;
        }
        long endIndex = next.getValue().getPreviousIndex();
        if (!isKnown || position.getIndex() > endIndex) {
            return Fate.LOST;
        }
        return position.getIndex() == endIndex && next.getValue().getFollowsStop() ? Fate.LAST_BEFORE_STOP : Fate.KEPT;
    }

    /** Whether the position is part of this history. No leader epoch that had begun by then has been repeated. */
    public boolean keeps(HistoryPosition position) {
        Fate fate = fate(position);
        return fate == Fate.KEPT || fate == Fate.LAST_BEFORE_STOP;
    }

    /** The cluster lacks every record that it had in the position's term and that arrived after this time; empty if none is known. */
    public OptionalLong lostAfterMs(HistoryPosition position) {
        Fate fate = fate(position);
        Map.Entry<Long, ControllerTerm> next = rows().higherEntry(position.getTermStartedMs());
        if (fate == Fate.UNKNOWN || next == null) {
            return OptionalLong.empty();
        }
        ControllerTerm term = next.getValue();
        if (fate == Fate.LOST) {
            return OptionalLong.of(term.getPreviousMs());
        }
        // Disks that were copied from a running cluster can have its last metadata, but not its last records.
        return term.getFollowsStop()
                ? OptionalLong.of(term.getPreviousMs() + term.getMarginMs())
                : OptionalLong.empty();
    }

    /** Terms after the position that are no longer kept count as one stop. */
    public ClusterHistory since(HistoryPosition position) {
        ClusterHistory.Builder history = ClusterHistory.newBuilder();
        HistoryPosition current = position();
        if (current == null) {
            return history.build();
        }
        if (position.getTermStartedMs() > 0 && isForgotten(position)) {
            history.addRestartsBuilder()
                    .setFollowsStop(true)
                    .setPreviousMs(position.getTermStartedMs())
                    .setStartedMs(rows().firstKey());
        }
        NavigableMap<Long, ControllerTerm> later = rows().tailMap(position.getTermStartedMs(), false);
        later.values().stream().filter(ControllerTerm::getFollowsStop).forEach(history::addRestarts);
        if (fate(position) == Fate.LOST) {
            history.setRollback(later.firstEntry().getValue());
        }
        return history.setPosition(current).build();
    }

    /** The row for a term that begins after this image. If the previous entry's time is unknown, the previous term's start stands in. */
    public ControllerTerm next(ControllerTerm begun) {
        ControllerTerm previous = Objects.requireNonNullElse(last(), ControllerTerm.getDefaultInstance());
        long previousMs = Math.max(begun.getPreviousMs(), previous.getStartedMs());
        return begun.toBuilder()
                .setStartedMs(Math.max(begun.getStartedMs(), previous.getStartedMs() + 1))
                .setSequence(previous.getSequence() + 1)
                .setPreviousIndex(image.index())
                .setPreviousMs(previousMs)
                .setFollowsStop(begun.getFollowsStop() && previousMs > 0)
                .build();
    }

    /** Records a quorum recovery, which turns this image into {@code recovered} and loses all later entries. */
    public ClusterImage afterRecovery(ClusterImage recovered, ControllerTerm recovery) {
        if (image.featureLevel() < FeatureLevel.CONTROLLER_TERMS) {
            return recovered;
        }
        return new ClusterImage(
                recovered.index(),
                recovered.clusterId(),
                recovered.brokers(),
                recovered.topics(),
                recovered.topicIds(),
                recovered.clusterConfigs(),
                recovered.nextProducerId(),
                recovered.featureLevel(),
                recovered.tables().apply(TableChanges.NONE.put(TABLE, next(recovery))));
    }

    private boolean isForgotten(HistoryPosition position) {
        ControllerTerm oldest = rows().firstEntry().getValue();
        return oldest.getSequence() > 1 && position.getTermStartedMs() < oldest.getStartedMs();
    }

    private NavigableMap<Long, ControllerTerm> rows() {
        return image.rows(TABLE);
    }
}
