// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.BrokerLife;
import io.tidemark.metadata.command.SetDemotion;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Demotion;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the active controller demotes a broker and when it lifts the demotion.
 *
 * <pre>
 * healthy --fails while others work--&gt; demoted --passes its checks--&gt; probation --keeps passing--&gt; healthy
 * </pre>
 *
 * <p>Demotion is relative: at least half of the live brokers must be working, so a cluster that is slow everywhere keeps
 * its leaders. A full broker counts as working, except in comparison with another full one.
 * All durations are multiples of the broker lease. A new controller restarts them.
 */
final class DemotionPolicy {
    /** How long a broker must pass its checks before it counts as working again. */
    private static final int STEADY_LEASES = 2;

    /** After failing for this long, a broker is demoted even in favour of brokers that are slow. */
    private static final int PERSISTENT_LEASES = 8;

    private static final int PROBATION_LEASES = 10;
    private static final int MAX_DOUBLINGS = 5;

    /** A demotion within this time of the previous one doubles the probation. */
    private static final int RELAPSE_LEASES = 400;

    private static final long LONG_AGO = Long.MIN_VALUE / 2;

    private final long leaseMs;
    private final HealthEvidence evidence;
    private final SortedMap<Integer, History> histories = new TreeMap<>();
    private long enforcedIndex = -1;

    /** When a broker was last seen in each condition. */
    private static final class History {
        long unknownAtMs;
        long notFailedAtMs;
        long slowAtMs = LONG_AGO;
        long failedAtMs = LONG_AGO;
        long fullAtMs = LONG_AGO;
        long demotedAtMs = LONG_AGO;
        long recoveredAtMs = LONG_AGO;
        int demotions;

        History(long nowMs) {
            unknownAtMs = nowMs;
            notFailedAtMs = nowMs;
        }

        void observe(HealthEvidence.@Nullable Condition condition, @Nullable Demotion demotion, long nowMs) {
            HealthGrade grade = condition == null ? null : condition.grade();
            if (condition != null && condition.diskFull()) {
                fullAtMs = nowMs;
            }
            if (grade == null) {
                unknownAtMs = nowMs;
            } else if (grade != HealthGrade.OK) {
                slowAtMs = nowMs;
            }
            if (grade == HealthGrade.FAILED) {
                failedAtMs = nowMs;
            } else {
                notFailedAtMs = nowMs;
            }
            if (demotion != null) {
                demotedAtMs = nowMs;
                demotions = demotion.count();
            }
        }
    }

    DemotionPolicy(int leaseMs) {
        this.leaseMs = leaseMs;
        this.evidence = new HealthEvidence(leaseMs);
    }

    void onReport(BrokerLife broker, HealthReport report, long nowMs) {
        evidence.add(broker, report, nowMs);
    }

    /** The commands to submit now. */
    List<ClusterCommand> due(ClusterImage image, long nowMs) {
        SortedMap<Integer, HealthEvidence.Condition> conditions = evidence.conditions(image, nowMs);
        histories.keySet().retainAll(image.brokers().keySet());
        for (int brokerId : image.brokers().keySet()) {
            history(brokerId, nowMs).observe(conditions.get(brokerId), Demotion.of(image, brokerId), nowMs);
        }
        List<ClusterCommand> due = new ArrayList<>();
        for (BrokerImage broker : image.brokers().values()) {
            HealthEvidence.Condition condition = conditions.get(broker.brokerId());
            Demotion current = Demotion.of(image, broker.brokerId());
            Demotion next = condition == null
                    ? current
                    : next(image, history(broker.brokerId(), nowMs), condition, current, nowMs);
            // A successor may have caught up since the demotion; the same command again moves what can move now.
            boolean isUnfinished =
                    image.index() != enforcedIndex && Demoting.wouldChangePartitions(image, broker.brokerId());
            if (isUnfinished || !Objects.equals(next, current)) {
                due.add(new SetDemotion(new BrokerLife(broker.brokerId(), broker.brokerEpoch()), next));
            }
        }
        if (due.isEmpty()) {
            enforcedIndex = image.index();
        }
        return due;
    }

    private History history(int brokerId, long nowMs) {
        return histories.computeIfAbsent(brokerId, id -> new History(nowMs));
    }

    private @Nullable Demotion next(
            ClusterImage image,
            History history,
            HealthEvidence.Condition condition,
            @Nullable Demotion current,
            long nowMs) {
        if (condition.grade() != HealthGrade.FAILED && !condition.diskFull()) {
            return current == null ? null : recover(history, current, nowMs);
        }
        Demotion.State failure = condition.failure();
        if (current != null && current.isFailing()) {
            return replaces(failure, current.state(), history, nowMs)
                    ? new Demotion(failure, current.count())
                    : current;
        }
        boolean needsSpace = failure == Demotion.State.DISK_FULL;
        boolean isPersistent = nowMs - history.notFailedAtMs >= PERSISTENT_LEASES * leaseMs;
        if (!areOthersWorking(image, isPersistent || needsSpace, needsSpace, nowMs)) {
            return current;
        }
        boolean isRelapse = nowMs - history.demotedAtMs < RELAPSE_LEASES * leaseMs;
        return new Demotion(failure, isRelapse ? Math.min(history.demotions, MAX_DOUBLINGS) + 1 : 1);
    }

    /** A diagnosis gets more severe at once, but falls back to a full disk only after a recovery, so it cannot flap. */
    private boolean replaces(Demotion.State failure, Demotion.State current, History history, long nowMs) {
        if (failure == Demotion.State.DISK_FULL) {
            return isSteady(Math.max(history.slowAtMs, history.unknownAtMs), nowMs);
        }
        return current == Demotion.State.DISK_FULL || failure.compareTo(current) > 0;
    }

    private boolean isSteady(long lastFaultMs, long nowMs) {
        return nowMs - lastFaultMs >= STEADY_LEASES * leaseMs;
    }

    private @Nullable Demotion recover(History history, Demotion current, long nowMs) {
        if (current.isFailing()) {
            boolean isSteady =
                    isSteady(Math.max(history.fullAtMs, Math.max(history.slowAtMs, history.unknownAtMs)), nowMs);
            if (isSteady) {
                history.recoveredAtMs = nowMs;
            }
            return isSteady ? new Demotion(Demotion.State.PROBATION, current.count()) : current;
        }
        long probationMs = (PROBATION_LEASES * leaseMs) << Math.min(current.count() - 1, MAX_DOUBLINGS);
        long failedAtMs = Math.max(history.failedAtMs, history.fullAtMs);
        long sinceMs = Math.max(history.recoveredAtMs, Math.max(failedAtMs, history.unknownAtMs));
        return nowMs - sinceMs >= probationMs ? null : current;
    }

    private boolean areOthersWorking(ClusterImage image, boolean acceptSlow, boolean needsSpace, long nowMs) {
        long live = image.brokers().values().stream()
                .filter(BrokerImage::isEligible)
                .count();
        long working = histories.values().stream()
                .filter(other -> other.unknownAtMs != nowMs)
                .filter(other -> isSteady(acceptSlow ? other.failedAtMs : other.slowAtMs, nowMs))
                .filter(other -> !needsSpace || isSteady(other.fullAtMs, nowMs))
                .count();
        return 2 * working >= live;
    }
}
