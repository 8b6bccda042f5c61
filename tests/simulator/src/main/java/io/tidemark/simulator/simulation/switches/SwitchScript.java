// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.switches;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_DRAINING;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_SWITCHED_OVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_ABORT;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILBACK;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;

import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.Reversal;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.MirrorSwitchOptions;
import io.tidemark.v1.SwitchMirrorRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** What the operator does in one run: a list of goals, each of which it pursues until it is reached. */
final class SwitchScript {
    private final Site first;
    private final Site second;
    private final SwitchOracle oracle;
    private final Prng prng;
    private final Deque<Goal> goals = new ArrayDeque<>();
    /** Where the writes are once the goals so far are reached. */
    private Site active;

    /**
     * Something to wait for.
     *
     * @param begin runs once
     * @param request is repeated at {@code site}; null to only wait
     */
    record Goal(
            String name,
            Runnable begin,
            Site site,
            @Nullable SwitchMirrorRequest request,
            BooleanSupplier isReached) {}

    SwitchScript(Site first, Site second, SwitchOracle oracle, Prng prng) {
        this.first = first;
        this.second = second;
        this.oracle = oracle;
        this.prng = prng;
        this.active = first;
    }

    Deque<Goal> goals() {
        return goals;
    }

    Site active() {
        return active;
    }

    Site standby() {
        return active == first ? second : first;
    }

    void await(String name, Runnable begin, BooleanSupplier isReached) {
        goals.add(new Goal(name, begin, first, null, isReached));
    }

    /** Runs an action, and lets up to this much time pass. */
    void pause(long mostMs, Runnable begin) {
        World world = first.stage().world();
        long[] untilMs = {0};
        Runnable timed = () -> {
            untilMs[0] = world.nowMs() + prng.between(0, mostMs);
            begin.run();
        };
        await("a pause", timed, () -> world.nowMs() >= untilMs[0]);
    }

    private void request(Site site, MirrorSwitch kind, MirrorSwitchOptions.Builder options, BooleanSupplier isReached) {
        SwitchMirrorRequest request = SwitchMirrorRequest.newBuilder()
                .setName(Site.LINK)
                .setKind(kind)
                .setOptions(options)
                .setExecute(true)
                .build();
        goals.add(new Goal(kind.name(), () -> {}, site, request, isReached));
    }

    /** A hasty operator goes on as soon as the link is reversed, and before it has recorded that. */
    void switchOver(boolean reverses, boolean isHasty) {
        Site from = active;
        Site to = standby();
        request(
                to,
                MIRROR_SWITCH_SWITCHOVER,
                MirrorSwitchOptions.newBuilder().setNoReverse(!reverses),
                () -> (isHasty || to.link().getPhase() == MIRROR_PHASE_SWITCHED_OVER)
                        && reverses == isReversed(from, to)
                        && to.partitions().allMatch(to::isWritable));
        active = to;
        if (!isHasty) {
            awaitClients();
        }
    }

    private static boolean isReversed(Site from, Site to) {
        return Reversal.isReverseOf(from.link(), to.link(), to.image().clusterId());
    }

    void awaitClients() {
        Site site = active;
        await("the clients' arrival", () -> {}, () -> oracle.haveArrived(site));
        pause(1_000, () -> {});
    }

    /** Leaves a switchover to the second site at any point, or once the source is read-only and {@code stall} has run. */
    void beginSwitchover(Runnable stall) {
        request(
                second,
                MIRROR_SWITCH_SWITCHOVER,
                MirrorSwitchOptions.newBuilder(),
                () -> second.link().getPhase() != MIRROR_PHASE_MIRRORING);
        if (prng.chance(0.6)) {
            await("the drain's fence", () -> {}, () -> first.partitions().noneMatch(first::isWritable));
            pause(100, stall);
        } else {
            pause(prng.chance(0.5) ? 100 : 600, () -> {});
        }
    }

    /** It may come too late. */
    void abort() {
        request(second, MIRROR_SWITCH_ABORT, MirrorSwitchOptions.newBuilder(), () -> switch (second.link()
                .getPhase()) {
            case MIRROR_PHASE_DRAINING -> false;
            case MIRROR_PHASE_MIRRORING -> !second.link().getSourceFenced();
            default -> true;
        });
        pause(3_000, () -> {});
        await(
                "the writes after an abort",
                () -> {},
                () -> !MirrorLinks.isFollowing(second.link())
                        || first.partitions().allMatch(first::isWritable));
    }

    /** To the second site. A switchover that has finished first leaves nothing to do, here and in the failback. */
    void failOver() {
        pause(0, oracle::onFailover);
        request(
                second,
                MIRROR_SWITCH_FAILOVER,
                MirrorSwitchOptions.newBuilder(),
                () -> Links.isFinished(second.link()) || second.link().getPhase() == MIRROR_PHASE_FAILED_OVER);
        active = second;
    }

    void awaitFence() {
        await(
                "the fence",
                () -> {},
                () -> second.link().getSourceFenced() && first.partitions().noneMatch(first::isWritable));
    }

    void failBack(boolean isIncremental) {
        request(
                second,
                MIRROR_SWITCH_FAILBACK,
                MirrorSwitchOptions.newBuilder().setIncremental(isIncremental),
                () -> Links.isFinished(second.link()) && isReversed(first, second));
        pause(0, () -> {
            oracle.onFailedBack();
            TopicImage copy = first.image().topic(Site.TOPIC);
            if (copy != null && copy.status().getTruncationsCount() > 0) {
                first.stage().world().reached("switch truncates the old source");
            }
        });
        awaitClients();
    }
}
