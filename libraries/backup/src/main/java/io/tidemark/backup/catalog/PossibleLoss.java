// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import java.util.List;
import java.util.stream.Stream;

/** Times at which a partition may have held records that the cluster lost before the backup read them. */
public record PossibleLoss(Cause cause, Window times) {
    /** How the cluster may have lost them. */
    public enum Cause {
        ROLLBACK,
        UNCLEAN_ELECTION;

        /** Completes "... that the cluster lost in". */
        public String text() {
            return this == ROLLBACK ? "a start from older data" : "an unclean election";
        }
    }

    /** Those at the times that a timeline serves. */
    public static List<PossibleLoss> of(Timeline timeline) {
        Timeline.Unread unread = timeline.resume().unread();
        if (unread == null) {
            return List.of();
        }
        return Stream.concat(
                        unread.rolledBack().stream().map(times -> served(Cause.ROLLBACK, times, timeline)),
                        unread.elected().stream().map(times -> served(Cause.UNCLEAN_ELECTION, times, timeline)))
                .filter(loss -> loss.times.firstMs() <= loss.times.lastMs())
                .toList();
    }

    /** Removes from some windows the times at which one of these topics has a possible loss. */
    public static List<Window> without(List<Window> windows, Catalog catalog, List<TopicHistory> topics) {
        return Window.subtract(
                windows,
                topics.stream()
                        .flatMap(topic -> catalog.timelines(topic).stream())
                        .flatMap(timeline -> of(timeline).stream())
                        .map(PossibleLoss::times)
                        .toList());
    }

    private static PossibleLoss served(Cause cause, Window times, Timeline timeline) {
        return new PossibleLoss(
                cause,
                new Window(
                        Math.max(times.firstMs(), timeline.fromMs()),
                        Math.min(times.lastMs(), timeline.completeUntilMs())));
    }
}
