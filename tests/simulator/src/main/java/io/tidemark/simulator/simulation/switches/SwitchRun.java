// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.switches;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.mirror.sync.LinkStep;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.switches.SwitchRequest.Done;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimLink;
import io.tidemark.simulator.simulation.cluster.SimNetwork;
import io.tidemark.simulator.simulation.cluster.SimProcess;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.SwitchMirrorRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Advances two clusters in lockstep, through one of the operator's scripts. */
public final class SwitchRun {
    /** The seed modulo this chooses the script. */
    public static final int SCRIPTS = 7;

    private static final long LOCKSTEP_MICROS = 1_000;
    /** How long a goal may take after the last fault. */
    private static final long LIMIT_MS = 45_000;

    private final Site first;
    private final Site second;
    private final World world;
    private final Prng prng;
    private final SwitchOracle oracle;
    private final SwitchScript script;
    private final Crashes crashes;
    private final SwitchClients clients;
    private final Wire inside;
    private final Wire across;
    private final SimLink.Conditions ofCalls = new SimLink.Conditions();
    private final SimLink.Conditions ofCopies = new SimLink.Conditions();
    private final Map<SimBroker, SimSwitchCalls> switchers = new HashMap<>();
    private SwitchScript.@Nullable Goal goal;

    /**
     * Prepares a run on two empty clusters, which have different ids.
     *
     * @param crashChance how often a request of a switch meets a crash, from 0 to 1
     */
    public SwitchRun(long seed, Stage source, Stage target, double crashChance) {
        this.first = new Site(source);
        this.second = new Site(target);
        this.world = source.world();
        this.prng = new Prng(seed).fork("switches");
        this.oracle = new SwitchOracle(first, second);
        this.script = new SwitchScript(first, second, oracle, prng.fork("script"));
        this.crashes = new Crashes(prng.fork("crashes"), crashChance, Math.floorDiv(seed, SCRIPTS) % 2 != 0);
        this.clients = new SwitchClients(first, second, oracle, prng.fork("clients"));
        double lateChance = prng.chance(0.5) ? 0.03 : 0;
        this.inside = new Wire(new SimLink.Conditions(), lateChance, prng.fork("inside"));
        this.across = new Wire(ofCalls, lateChance, prng.fork("across"));
        ofCalls.delayMicros = prng.pick(List.of(1_000, 1_000, 10_000));
        plan(Math.floorMod(seed, SCRIPTS));
    }

    private void plan(int kind) {
        script.await("the first copy", () -> {}, () -> second.partitions()
                .noneMatch(n -> second.records(n).isEmpty()));
        script.awaitClients();
        switch (kind) {
            case 0 -> script.switchOver(true, prng.chance(0.5));
            case 1 -> script.switchOver(false, false);
            case 2 -> {
                script.beginSwitchover(this::loseContactBriefly);
                script.abort();
                script.switchOver(true, false);
            }
            case 3 -> {
                script.beginSwitchover(this::loseContactBriefly);
                script.failOver();
                script.failBack(prng.chance(0.5));
            }
            default -> planOutage(kind != 4, kind == 6);
        }
        if (kind != 1) {
            script.switchOver(true, false);
        }
        Site active = script.active();
        Site standby = script.standby();
        script.pause(0, clients::stopWriting);
        script.await("the end of the faults", () -> {}, () -> world.nowMs() > calmMs() + 3_000);
        script.await("the group's catching up", () -> {}, () -> oracle.isConsumed(active));
        script.pause(0, () -> oracle.checkRecords(active));
        script.await("the copy's catching up", () -> {}, () -> active.partitions()
                .allMatch(n -> kind == 1 || standby.records(n).equals(active.records(n))));
    }

    /** The sites lose contact, and the first goes on taking writes. */
    private void planOutage(boolean isIncremental, boolean losesFence) {
        long[] indexBefore = {0};
        script.pause(1_500, () -> {
            indexBefore[0] = first.image().index();
            setLoss(1);
        });
        script.failOver();
        script.pause(1_000, () -> {});
        script.pause(500, () -> setLoss(0));
        if (losesFence) {
            script.awaitFence();
            script.pause(0, () -> {
                oracle.onFenceLost();
                crashes.crashAll(first.stage());
                first.stage().quorum().rewindStates(indexBefore[0]);
            });
            script.awaitFence();
        } else if (prng.chance(0.5)) {
            script.awaitFence();
        }
        script.failBack(isIncremental);
    }

    private void loseContactBriefly() {
        setLoss(1);
        world.after(prng.between(300_000, 1_500_000), null, World.FAULT, () -> setLoss(0));
    }

    private void setLoss(double loss) {
        ofCalls.loss = loss;
        ofCopies.loss = loss;
    }

    private long calmMs() {
        return Math.max(first.stage().config().faultsMs(), crashes.lastMs());
    }

    /** Runs until the script has ended or an invariant is violated in either world. */
    public void run() {
        SimProcess operator = new SimProcess(world, SimNetwork.FIRST_CLIENT + 1);
        Wire.repeat(operator, () -> 200, () -> setUp(operator));
        Wire.repeat(operator, () -> prng.between(10, 100), () -> pursue(operator));
        Wire.repeat(operator, () -> prng.between(200, 2_000), () -> {
            ofCopies.delayMicros = prng.chance(0.4) ? prng.between(50_000, 400_000) : 1_000;
            return completedFuture(Done.DONE);
        });
        for (SwitchScript.Goal next : script.goals()) {
            goal = next;
            world.say("the operator awaits " + next.name());
            next.begin().run();
            long begunMs = world.nowMs();
            while (isSound() && !next.isReached().getAsBoolean()) {
                advance();
                if (world.nowMs() > Math.max(begunMs, calmMs()) + LIMIT_MS) {
                    oracle.violated(
                            "S5 every switch ends",
                            next.name() + " does not; the links are "
                                    + first.link().getPhase() + " and "
                                    + second.link().getPhase());
                }
            }
            if (!isSound()) {
                return;
            }
        }
    }

    private boolean isSound() {
        return world.violation() == null && second.stage().world().violation() == null;
    }

    /** A few milliseconds, in each of which the writers are checked. */
    private void advance() {
        startProcesses(first, second);
        startProcesses(second, first);
        for (int i = 0; i < 10 && isSound(); i++) {
            world.runUntil(world.nowMicros() + LOCKSTEP_MICROS);
            second.stage().world().runUntil(world.nowMicros());
            oracle.checkWriters();
        }
    }

    private void startProcesses(Site local, Site source) {
        for (SimBroker broker : local.startCopiers(owner -> new SimLink(source.stage(), owner, ofCopies, prng))) {
            SimSwitchCalls calls = new SimSwitchCalls(new SimFollower(broker, local, source, inside, across), crashes);
            switchers.put(broker, calls);
            Wire.repeat(broker, () -> isSettled(broker) ? prng.between(100, 600) : 20, calls::coordinate);
            long promoterPauseMs = prng.pick(List.of(20, 600));
            Wire.repeat(broker, () -> promoterPauseMs, calls::promote);
        }
    }

    private static boolean isSettled(SimBroker broker) {
        LinkStep step = LinkStep.of(broker.image(), Site.linkIn(broker.image()));
        return step == LinkStep.FOLLOW || step == LinkStep.WATCH || step == LinkStep.IDLE;
    }

    private CompletionStage<?> pursue(SimProcess operator) {
        SwitchScript.Goal pursued = goal;
        SwitchMirrorRequest request = pursued == null ? null : pursued.request();
        if (pursued == null || request == null) {
            return completedFuture(Done.DONE);
        }
        return inside.call(operator, pursued.site(), broker -> {
            SimSwitchCalls calls = switchers.get(broker);
            // A request that a paused broker has held must not begin the switch again after the next one.
            boolean isDue = pursued.equals(goal) && broker.knowsItself();
            return calls != null && isDue ? calls.start(request) : completedFuture(Done.DONE);
        });
    }

    /** Creates what is missing. The brokers would draw random ids for the offsets topics. */
    private CompletionStage<?> setUp(SimProcess operator) {
        if (first.image().topic(OffsetsTopic.NAME) == null) {
            return create(operator, first, OffsetsTopic.NAME, 1);
        } else if (second.image().topic(OffsetsTopic.NAME) == null) {
            return create(operator, second, OffsetsTopic.NAME, 1);
        } else if (second.link().getVersion() > 0) {
            return completedFuture(Done.DONE);
        } else if (first.image().topic(Site.TOPIC) == null) {
            return create(operator, first, Site.TOPIC, first.stage().config().partitions());
        }
        MirrorLink link = MirrorLink.newBuilder()
                .setSpec(MirrorSpec.newBuilder()
                        .setName(Site.LINK)
                        .setSource("source:1")
                        .setRedirectClients(true))
                .setSourceClusterId(first.image().clusterId())
                .setPhase(MIRROR_PHASE_MIRRORING)
                .build();
        return inside.call(
                operator,
                second,
                broker -> Wire.submit(broker, Links.change(link).setLink(link)));
    }

    private CompletionStage<?> create(SimProcess operator, Site site, String name, int partitions) {
        SortedMap<String, String> configs = new TreeMap<>();
        configs.put("min.insync.replicas", "2");
        ClusterCommand command = new ClusterCommand.CreateTopic(name, prng.uuid(), partitions, 3, configs, List.of());
        return inside.call(operator, site, broker -> Wire.submit(broker, command));
    }
}
