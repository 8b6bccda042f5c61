// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control.balance;

import io.tidemark.metadata.control.balance.Plan.Partition;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.SiteLayout;
import io.tidemark.v1.BalancerMode;
import io.tidemark.v1.MoveGoal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Plans the moves off lost and decommissioned brokers, most endangered partitions first, and revises running moves. */
final class Emptying {
    private final Plan plan;
    private final Set<Integer> lost;
    private final boolean repairs;
    private final boolean outage;
    private final int diskPercent;

    Emptying(Plan plan, Set<Integer> lost) {
        this.plan = plan;
        this.lost = lost;
        this.repairs = plan.settings().getMode() != BalancerMode.BALANCER_MODE_OFF;
        this.outage = plan.isOutage();
        this.diskPercent = plan.urgentDiskPercent();
    }

    /** Returns whether a replica has yet to leave such a broker, or a move is being cancelled. */
    boolean plan() {
        List<Partition> affected = new ArrayList<>();
        boolean busy = false;
        for (Partition partition : plan.partitions()) {
            MoveGoal goal = plan.goalOf(partition);
            if (partition.topic().isDeleted()) {
                continue;
            }
            if (goal != null && isObsolete(partition.state(), goal) && plan.isAccepted(partition, List.of())) {
                plan.cancel(partition, goal);
                busy = true;
            } else if (anyMustLeave(partition.state().replicas())) {
                affected.add(partition);
            }
        }
        affected.sort(Comparator.comparingInt(
                partition -> partition.state().isr().size() - partition.state().minIsr()));
        affected.forEach(this::relocate);
        plan.partitions().forEach(this::adoptThrottle);
        explainBrokersThatAreDown();
        return busy || !affected.isEmpty();
    }

    private boolean anyMustLeave(List<Integer> brokerIds) {
        for (int brokerId : brokerIds) {
            if (mustLeave(brokerId)) {
                return true;
            }
        }
        return false;
    }

    private boolean mustLeave(int brokerId) {
        return plan.isDecommissioned(brokerId) || (repairs && !outage && lost.contains(brokerId));
    }

    /** A move is obsolete if its new broker is gone, or if the broker that it was to replace is staying after all. */
    private boolean isObsolete(PartitionImage state, MoveGoal goal) {
        if (state.adding().stream().anyMatch(id -> plan.isDecommissioned(id) || lost.contains(id))) {
            return true;
        }
        Predicate<Integer> stays = id -> !plan.isDecommissioned(id)
                && (goal == MoveGoal.MOVE_GOAL_REPAIR ? plan.isLive(id) : !lost.contains(id));
        return (goal == MoveGoal.MOVE_GOAL_REPAIR || goal == MoveGoal.MOVE_GOAL_DECOMMISSION)
                && state.removing().stream().allMatch(stays);
    }

    private void relocate(Partition partition) {
        PartitionImage state = partition.state();
        MoveGoal goal = state.replicas().stream().anyMatch(id -> mustLeave(id) && !plan.isDecommissioned(id))
                ? MoveGoal.MOVE_GOAL_REPAIR
                : MoveGoal.MOVE_GOAL_DECOMMISSION;
        if (state.isMoving() && plan.goalOf(partition) == null) {
            plan.block(goal, "an operator's reassignment is running; see 'tidemark partition reassign --verify'", 1);
        } else if (!anyMustLeave(state.target())) {
            return;
        } else if (!state.hasLeader()) {
            plan.block(goal, "the partition has no leader to copy from; see 'tidemark cluster health'", 1);
        } else if (!plan.canSend(partition)) {
            plan.delay(goal, Plan.QUEUED, 1);
        } else {
            replace(partition, goal);
        }
    }

    /** Replaces all leaving replicas in one move, as far as there are brokers for them. */
    private void replace(Partition partition, MoveGoal goal) {
        List<Integer> target = new ArrayList<>(partition.state().target());
        for (int place = 0; place < target.size(); place++) {
            Integer successor = mustLeave(target.get(place)) ? successor(partition, target, place, goal) : null;
            if (successor != null
                    && !plan.canReceive(successor)
                    && !partition.state().replicas().contains(successor)) {
                plan.delay(goal, Plan.QUEUED, 1);
                return;
            }
            if (successor != null) {
                target.set(place, successor);
            }
        }
        SiteLayout sites = plan.sites();
        if (sites != null && sites.isOrdered(partition.state().target())) {
            // The site of an unregistered broker was not known.
            target = sites.ordered(target);
        }
        if (target.equals(partition.state().target())) {
            explainNoSuccessor(partition, goal);
        } else if (plan.isAccepted(partition, target)) {
            plan.start(partition, goal, target);
        } else if (partition.state().minRacks() > plan.rackCount(target)) {
            plan.block(
                    goal, "the partition would fall below min.insync.racks; start or add a broker in another rack", 1);
        } else {
            plan.block(goal, "too few live brokers can hold the partition; start or add brokers", 1);
        }
    }

    /** A repair takes any rack rather than none, but no other site. A decommission can wait for a broker in the rack that it needs. */
    private @Nullable Integer successor(Partition partition, List<Integer> target, int place, MoveGoal goal) {
        List<Integer> staying = target.stream().filter(id -> !mustLeave(id)).toList();
        Integer best = plan.best(
                        plan.inPlaceOf(target, target.get(place), plan.withRoom(partition, target, diskPercent)),
                        staying)
                .orElse(null);
        if (best == null || goal == MoveGoal.MOVE_GOAL_REPAIR || plan.sites() != null || addsRack(best, staying)) {
            return best;
        }
        boolean betterExists = plan.racks().keySet().stream()
                .anyMatch(id -> !plan.isDecommissioned(id) && !lost.contains(id) && addsRack(id, staying));
        return betterExists && plan.rackCount(target) > plan.rackCount(staying) ? null : best;
    }

    private boolean addsRack(int brokerId, List<Integer> staying) {
        return staying.stream()
                .noneMatch(
                        id -> Objects.equals(plan.racks().get(id), plan.racks().get(brokerId)));
    }

    private void explainNoSuccessor(Partition partition, MoveGoal goal) {
        List<Integer> target = partition.state().target();
        List<Integer> others =
                plan.receivers().stream().filter(id -> !target.contains(id)).toList();
        if (plan.sites() != null && others.stream().allMatch(plan.disks()::hasReported)) {
            plan.block(goal, "the replica's site has no other available broker with room; start or add one there", 1);
        } else if (others.isEmpty()) {
            plan.block(goal, "every available broker already has a replica; start or add a broker", 1);
        } else if (!others.stream().allMatch(plan.disks()::hasReported)) {
            plan.delay(goal, "a broker has not reported its disk use yet", 1);
        } else if (plan.withRoom(partition, target, diskPercent).isEmpty()) {
            plan.block(goal, "no broker would stay below " + diskPercent + "% of its disk; add space or a broker", 1);
        } else {
            plan.block(goal, "the brokers in the rack that the partition needs are down, drained or full", 1);
        }
    }

    /** A move that cannot catch up within its throttle must profit from a higher one. */
    private void adoptThrottle(Partition partition) {
        PartitionImage state = partition.state();
        MoveGoal goal = state.adding().isEmpty() ? null : plan.goalOf(partition);
        if (goal != null
                && state.throttleBytesPerS() != plan.settings().getThrottleBytesPerS()
                && !plan.isPlanned(partition)
                && plan.isAccepted(partition, state.target())) {
            plan.start(partition, goal, state.target());
        }
    }

    private void explainBrokersThatAreDown() {
        if (repairs && outage) {
            plan.block(
                    MoveGoal.MOVE_GOAL_REPAIR,
                    "more than a third of the brokers are down; start or decommission them",
                    0);
        } else if (repairs) {
            plan.image().brokers().values().stream()
                    .filter(broker -> broker.fenced() && !mustLeave(broker.brokerId()))
                    .filter(broker -> plan.replicaCount(broker.brokerId()) > 0)
                    .forEach(broker -> plan.delay(
                            MoveGoal.MOVE_GOAL_REPAIR,
                            "broker " + broker.brokerId() + " has been down for less than balancer.lost.after.ms",
                            plan.replicaCount(broker.brokerId())));
        }
    }
}
