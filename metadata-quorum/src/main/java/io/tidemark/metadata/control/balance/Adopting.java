// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control.balance;

import io.tidemark.metadata.control.BrokerIds;
import io.tidemark.metadata.control.balance.Plan.Partition;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.SiteLayout;
import io.tidemark.metadata.image.Sites;
import io.tidemark.v1.MoveGoal;
import io.tidemark.v1.SiteAdoptionRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** Plans the moves that spread the partitions from before {@code primary.rack} over both sites, in any mode. */
final class Adopting {
    private static final MoveGoal GOAL = MoveGoal.MOVE_GOAL_SITES;

    private final Plan plan;
    private final SiteLayout sites;
    private boolean isBusy;

    private Adopting(Plan plan, SiteLayout sites) {
        this.plan = plan;
        this.sites = sites;
    }

    /** Returns whether a move starts or is queued. */
    static boolean plan(Plan plan) {
        SiteLayout sites = plan.sites();
        if (sites == null) {
            return false;
        }
        Adopting adopting = new Adopting(plan, sites);
        for (Partition partition : plan.partitions()) {
            SiteAdoptionRecord row = plan.image().rows(Sites.ADOPTIONS).get(partition.key());
            if (row != null && !partition.topic().isDeleted() && !plan.isPlanned(partition)) {
                adopting.spread(partition, row.getReplicationFactor());
            }
        }
        return adopting.isBusy;
    }

    private void spread(Partition partition, int factor) {
        PartitionImage state = partition.state();
        List<Integer> registered = BrokerIds.where(state.target(), plan.racks()::containsKey);
        if (registered.size() == factor && registered.equals(state.target()) && sites.isHalved(registered)) {
            return;
        }
        if (state.isMoving()) {
            plan.delay(GOAL, "another reassignment is running; see 'tidemark partition reassign --verify'", 1);
        } else if (!state.hasLeader()) {
            plan.block(GOAL, "the partition has no leader to copy from; see 'tidemark cluster health'", 1);
        } else if (!plan.canSend(partition)) {
            queue();
        } else {
            // The extra replica of an odd number stays where it is.
            int inPrimary = (factor + (sites.surplus(registered) >= 0 ? 1 : 0)) / 2;
            int room = BrokerIds.where(
                            List.copyOf(plan.racks().keySet()),
                            id -> !plan.isDecommissioned(id) && sites.isPrimary(id) == (2 * inPrimary > factor))
                    .size();
            move(partition, factor, factor % 2 == 1 && 2 * room < factor ? factor - inPrimary : inPrimary);
        }
    }

    private void move(Partition partition, int factor, int inPrimary) {
        List<String> names = Sites.names(plan.image());
        List<Integer> target = new ArrayList<>();
        if (!addHalf(partition, target, names.get(0), inPrimary)
                || !addHalf(partition, target, names.get(1), factor - inPrimary)) {
            return;
        }
        if (!BrokerIds.without(target, partition.state().replicas()).stream().allMatch(plan::canReceive)) {
            queue();
        } else if (plan.isAccepted(partition, target)) {
            plan.start(partition, GOAL, target);
            isBusy = true;
        } else {
            plan.block(GOAL, "too few of the partition's replicas are in sync; see 'tidemark cluster health'", 1);
        }
    }

    /** Keeps the site's best replicas, and adds new ones. Returns false if there is no broker for one. */
    private boolean addHalf(Partition partition, List<Integer> target, String site, int count) {
        PartitionImage state = partition.state();
        Predicate<Integer> isInSite = id -> site.equals(plan.racks().get(id));
        List<Integer> best = state.replicas().stream()
                .filter(id -> isInSite.test(id) && !plan.isDecommissioned(id))
                .sorted(Comparator.<Integer, Boolean>comparing(
                                id -> !state.isr().contains(id))
                        .thenComparing(id -> id != state.leader()))
                .limit(count)
                .toList();
        target.addAll(BrokerIds.within(state.replicas(), best));
        for (int size = best.size(); size < count; size++) {
            List<Integer> candidates =
                    BrokerIds.where(plan.withRoom(partition, target, plan.urgentDiskPercent()), isInSite::test);
            if (candidates.isEmpty()) {
                explain(site, isInSite);
                return false;
            }
            target.add(plan.best(candidates, target).orElseThrow());
        }
        return true;
    }

    private void explain(String site, Predicate<Integer> isInSite) {
        if (plan.receivers().stream().filter(isInSite).allMatch(plan.disks()::hasReported)) {
            plan.block(GOAL, "the brokers that site " + site + " needs are down, drained or full", 1);
        } else {
            plan.delay(GOAL, "a broker has not reported its disk use yet", 1);
        }
    }

    private void queue() {
        plan.delay(GOAL, Plan.QUEUED, 1);
        isBusy = true;
    }
}
