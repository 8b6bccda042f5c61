// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control.balance;

import static java.util.Objects.requireNonNull;

import io.tidemark.metadata.control.balance.Plan.Partition;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Sites;
import io.tidemark.v1.MoveGoal;
import io.tidemark.wire.ReservedNames;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Plans the moves of the mode {@code balance}, one goal at a time: racks, then disks, then replica counts. No move undoes an
 * earlier goal: none costs a partition a rack, and none fills a disk to near its limit. So the moves come to an end.
 * With {@code primary.rack}, each site is balanced by itself.
 */
final class Spreading {
    private static final double COUNT_TOLERANCE = 0.1;
    private static final int DISK_MARGIN_PERCENT = 5;
    /** Bounds partitions times brokers in one pass. A larger cluster offers other partitions in each pass. */
    private static final int CHOICES_MAX = 50_000;

    private final Plan plan;
    private final int pass;
    private final int fillPercent;
    private final List<Partition> live;
    private final List<Partition> movable;

    Spreading(Plan plan, int pass) {
        this.plan = plan;
        this.pass = pass;
        this.fillPercent = plan.settings().getDiskMaxPercent() - DISK_MARGIN_PERCENT;
        this.live = plan.partitions().stream()
                .filter(partition -> !partition.topic().isDeleted())
                .toList();
        // A drill depends on where it put its canary topic.
        this.movable = live.stream()
                .filter(partition -> !partition.state().isMoving()
                        && !partition.topic().name().startsWith(ReservedNames.DRILL_PREFIX))
                .toList();
    }

    void plan() {
        long racks = plan.rackCount(plan.receivers());
        List<Partition> narrow = racks < 2 || plan.sites() != null
                ? List.of()
                : movable.stream()
                        .filter(each -> lacksRacks(each.state().replicas(), racks))
                        .toList();
        List<Integer> full = plan.receivers().stream()
                .filter(id -> plan.disks().isAbove(id, plan.settings().getDiskMaxPercent()))
                .toList();
        if (narrow.isEmpty() && full.isEmpty() && isEven()) {
            return;
        }
        MoveGoal first = !narrow.isEmpty()
                ? MoveGoal.MOVE_GOAL_RACKS
                : full.isEmpty() ? MoveGoal.MOVE_GOAL_COUNTS : MoveGoal.MOVE_GOAL_DISK;
        if (!live.stream().allMatch(Spreading::isInSync)) {
            plan.delay(first, "a replica is out of sync; see 'tidemark topic describe --under-replicated'", 0);
        } else if (!plan.receivers().stream().allMatch(plan.disks()::hasReported)) {
            plan.delay(first, "a broker has not reported its disk use yet", 0);
        } else if (!anyProgress(narrow, this::widen) && !anyProgress(full, this::relieve) && !isEven()) {
            evenOut();
        }
    }

    private static <T> boolean anyProgress(List<T> all, Predicate<T> action) {
        boolean any = false;
        for (T each : all) {
            any |= action.test(each);
        }
        return any;
    }

    private boolean lacksRacks(List<Integer> replicas, long racks) {
        return plan.rackCount(replicas) < Math.min(replicas.size(), racks);
    }

    private static boolean isInSync(Partition partition) {
        PartitionImage state = partition.state();
        for (Integer id : state.replicas()) {
            if (!state.isr().contains(id) && !state.adding().contains(id)) {
                return false;
            }
        }
        return true;
    }

    private boolean isEven() {
        return plan.receivers().stream().allMatch(id -> isEven(countsAround(id)));
    }

    /** The replica counts of the brokers that can take over from this one, and its own. */
    private IntSummaryStatistics countsAround(int brokerId) {
        return plan.inPlaceOf(List.of(brokerId), brokerId, plan.receivers()).stream()
                .mapToInt(plan::replicaCount)
                .summaryStatistics();
    }

    private static boolean isEven(IntSummaryStatistics counts) {
        return counts.getMax() - counts.getMin() <= 1
                || (counts.getMin() >= counts.getAverage() * (1 - COUNT_TOLERANCE)
                        && counts.getMax() <= counts.getAverage() * (1 + COUNT_TOLERANCE));
    }

    /** Moves one replica to a rack that has none. Returns false if that is blocked. */
    private boolean widen(Partition partition) {
        List<Integer> replicas = partition.state().replicas();
        long racks = plan.rackCount(replicas);
        int from = replicas.stream()
                .filter(id -> plan.rackCount(without(replicas, id)) == racks)
                .max(Comparator.comparingInt(plan::replicaCount))
                .orElseThrow();
        Integer to = successor(partition, from, racks + 1);
        if (to == null) {
            plan.block(MoveGoal.MOVE_GOAL_RACKS, "in the missing rack, " + noRoom(), 1);
        } else if (!tryMove(partition, MoveGoal.MOVE_GOAL_RACKS, from, to)) {
            plan.delay(MoveGoal.MOVE_GOAL_RACKS, Plan.QUEUED, 1);
        }
        return to != null;
    }

    /** Moves the largest replica that fits elsewhere. Returns false if none does. */
    private boolean relieve(int brokerId) {
        List<Partition> largestFirst = movable.stream()
                .filter(each -> each.state().replicas().contains(brokerId) && !plan.isPlanned(each))
                .filter(each -> plan.disks().isListed(each.key()) && each.sizeBytes() > 0)
                .sorted(Comparator.comparingLong(Partition::sizeBytes).reversed())
                .toList();
        for (Partition partition : largestFirst) {
            Integer to = successor(
                    partition, brokerId, plan.rackCount(partition.state().replicas()));
            if (to != null) {
                if (!tryMove(partition, MoveGoal.MOVE_GOAL_DISK, brokerId, to)) {
                    plan.delay(MoveGoal.MOVE_GOAL_DISK, Plan.QUEUED, 1);
                }
                return true;
            }
        }
        plan.block(
                MoveGoal.MOVE_GOAL_DISK,
                "the disk of broker " + brokerId + " is above "
                        + plan.settings().getDiskMaxPercent() + "%, and for its replicas " + noRoom(),
                0);
        return false;
    }

    private String noRoom() {
        return "no broker would stay below " + fillPercent + "% of its disk; add space or a broker";
    }

    /** The best broker to replace a replica so that the partition is in this many racks; null if there is none. */
    private @Nullable Integer successor(Partition partition, int from, long racks) {
        List<Integer> replicas = partition.state().replicas();
        return plan.best(
                        plan.inPlaceOf(replicas, from, plan.withRoom(partition, replicas, fillPercent)),
                        without(replicas, from))
                .filter(to -> plan.rackCount(replaced(replicas, from, to)) >= racks)
                .orElse(null);
    }

    private boolean tryMove(Partition partition, MoveGoal goal, int from, int to) {
        boolean isFree = plan.canSend(partition) && plan.canReceive(to);
        if (isFree) {
            plan.start(partition, goal, replaced(plan.target(partition), from, to));
        }
        return isFree;
    }

    private void evenOut() {
        int stride = 1 + movable.size() * plan.receivers().size() / CHOICES_MAX;
        Set<PartitionKey> offered = new HashSet<>();
        for (int index = Math.floorMod(pass, stride); index < movable.size(); index += stride) {
            offered.add(movable.get(index).key());
        }
        Map<ReplicaSet, Partition> sets = new LinkedHashMap<>();
        live.forEach(partition -> sets.put(constraints(partition, offered.contains(partition.key())), partition));
        new Balancer(List.copyOf(plan.receivers()), List.copyOf(sets.keySet())).run(chain -> admit(chain, sets));
        plan.receivers().stream()
                .filter(id -> plan.replicaCount(id) + 1 <= countsAround(id).getAverage() * (1 - COUNT_TOLERANCE))
                .filter(id -> !plan.disks().hasRoom(id, 0, fillPercent))
                .forEach(id -> plan.block(
                        MoveGoal.MOVE_GOAL_COUNTS,
                        "broker " + id + " has few replicas, but its disk is above " + fillPercent + "%",
                        0));
    }

    private ReplicaSet constraints(Partition partition, boolean mayMove) {
        List<Integer> replicas = partition.state().target();
        return new ReplicaSet(
                        new ReplicaSet.Subject(
                                partition.topic().name(), partition.key().partition(), partition.sizeBytes()),
                        replicas,
                        mayMove ? List.of() : replicas,
                        mayMove ? plan.withRoom(partition, replicas, fillPercent) : List.of(),
                        replicas.size(),
                        plan.racks())
                .acrossSites(Sites.primary(plan.image()))
                .keepCurrent();
    }

    /** Half a chain could worsen the balance and be undone later, so a chain starts completely or not at all. */
    private boolean admit(List<Balancer.Move> chain, Map<ReplicaSet, Partition> sets) {
        for (Balancer.Move move : chain) {
            Partition partition = requireNonNull(sets.get(move.set()));
            if (!plan.canSend(partition)
                    || !plan.canReceive(move.to())
                    || !plan.disks().hasRoom(move.to(), partition.sizeBytes(), fillPercent)) {
                plan.delay(MoveGoal.MOVE_GOAL_COUNTS, Plan.QUEUED, 0);
                return false;
            }
        }
        for (Balancer.Move move : chain) {
            Partition partition = requireNonNull(sets.get(move.set()));
            plan.start(partition, MoveGoal.MOVE_GOAL_COUNTS, replaced(plan.target(partition), move.from(), move.to()));
        }
        return true;
    }

    private static List<Integer> without(List<Integer> replicas, int brokerId) {
        return replicas.stream().filter(id -> id != brokerId).toList();
    }

    private static List<Integer> replaced(List<Integer> replicas, int from, int to) {
        return replicas.stream().map(id -> id == from ? to : id).toList();
    }
}
