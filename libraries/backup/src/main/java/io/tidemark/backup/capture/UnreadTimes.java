// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.capture;

import io.tidemark.backup.catalog.DoubtfulTimes;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.Window;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A {@link Timeline.Unread} that is being changed. */
final class UnreadTimes {
    private static final Timeline.Unread NONE = new Timeline.Unread(null, -1, List.of(), List.of());

    private @Nullable Window restart;
    private int uncleanEpoch;
    private final DoubtfulTimes rolledBack;
    private DoubtfulTimes elected;

    UnreadTimes(Timeline timeline) {
        Timeline.Unread unread = Objects.requireNonNullElse(timeline.resume().unread(), NONE);
        restart = unread.restart();
        uncleanEpoch = unread.uncleanEpoch();
        rolledBack = new DoubtfulTimes(unread.rolledBack());
        elected = new DoubtfulTimes(unread.elected());
    }

    /** Whether no backup has read the timeline's partition yet. */
    static boolean awaitsFirstRead(Timeline timeline) {
        return TimelineDraft.isUnread(timeline) && timeline.fromMs() == 0;
    }

    /** The first unread time. Until its first read, an added partition is dated by the last listing that lacked it. */
    static long firstMs(Timeline timeline) {
        return awaitsFirstRead(timeline)
                ? timeline.firstArrivalMs()
                : Math.max(timeline.completeUntilMs() + 1, timeline.fromMs());
    }

    /** A broker that started at {@code startedMs} has served the times from {@code firstMs} on. */
    void onRead(long firstMs, long startedMs) {
        if (firstMs < startedMs) {
            restart = restart != null && firstMs <= restart.lastMs() + 1
                    ? new Window(restart.firstMs(), Math.max(restart.lastMs(), startedMs - 1))
                    : new Window(firstMs, startedMs - 1);
        }
    }

    /** The times that a rollback within the window has made doubtful; nothing if the partition was read across no restart then. */
    static Optional<Window> before(Window rollback, Timeline timeline) {
        return Optional.ofNullable(timeline.resume().unread())
                .map(Timeline.Unread::restart)
                .filter(times -> times.firstMs() <= rollback.lastMs() && rollback.firstMs() <= times.lastMs() + 1)
                .map(times -> new Window(times.firstMs(), Math.min(times.lastMs(), rollback.lastMs())));
    }

    void addRolledBack(Window times) {
        rolledBack.add(times);
    }

    void addElected(Window times) {
        elected.add(times);
    }

    void setUncleanEpoch(int epoch) {
        uncleanEpoch = epoch;
    }

    /**
     * Narrows the last election's period. What it lost arrived after the batches that continue the leader epoch from before the
     * period, and before the first batch of the elected leader.
     */
    void onBatch(int epoch, long arrivalMs, int previousEpoch, long previousMs) {
        List<Window> all = elected.toList();
        Window last = all.isEmpty() ? null : all.get(all.size() - 1);
        if (last == null || uncleanEpoch < 0 || !last.contains(arrivalMs)) {
            return;
        }
        List<Window> narrowed = new ArrayList<>(all.subList(0, all.size() - 1));
        if (epoch < uncleanEpoch) {
            boolean continues = epoch == previousEpoch && previousMs <= last.firstMs();
            narrowed.add(continues || previousEpoch < 0 ? new Window(arrivalMs, last.lastMs()) : last);
        } else if (last.firstMs() < arrivalMs) {
            narrowed.add(new Window(last.firstMs(), arrivalMs - 1));
        }
        elected = new DoubtfulTimes(List.copyOf(narrowed));
    }

    Timeline.@Nullable Unread toRecord() {
        Timeline.Unread unread = new Timeline.Unread(restart, uncleanEpoch, rolledBack.toList(), elected.toList());
        return unread.equals(NONE) ? null : unread;
    }
}
