// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static io.tidemark.simulator.simulation.cluster.SimSites.THIRD;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.AlterConfigs;
import io.tidemark.metadata.command.ClusterCommand.ConfigChange;
import io.tidemark.metadata.command.ClusterCommand.CreateTopic;
import io.tidemark.metadata.command.SetVoterRacks;
import io.tidemark.metadata.image.Sites;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimElections;
import io.tidemark.simulator.simulation.cluster.SimSites;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import io.tidemark.simulator.simulation.invariants.SiteInvariants;
import io.tidemark.v1.AlterBalancerRequest;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A cluster with {@code primary.rack} and the default timeouts, which suffers one outage of a site or a link after another. */
final class SiteSimulation {
    private static final long FIRST_OUTAGE_MS = 5_000;
    private static final long OUTAGE_MS = SiteInvariants.FAILOVER_MS + 1_000;
    private static final long SECOND_FAULT_MS = 6_000;
    private static final long PAUSE_MAX_MS = 8_000;
    private static final int OUTAGES = 3;

    private final Stage stage;
    private final World world;
    private final SimSites sites;
    private final SimElections elections;
    private final SiteInvariants invariants;
    private final Prng prng;
    private final long distanceMicros;

    private SiteSimulation(Stage stage, List<SiteOutage> outages) {
        this.stage = stage;
        this.world = stage.world();
        this.sites = new SimSites(stage);
        this.elections = stage.quorum().spanSites();
        this.invariants = new SiteInvariants(stage);
        this.prng = world.prng().fork("sites");
        this.distanceMicros = prng.pick(List.of(1_000L, 5_000L, 25_000L));
        sites.setDistance(0, 1, distanceMicros);
        sites.setDistance(0, THIRD, prng.between(1_000, 25_000));
        sites.setDistance(1, THIRD, prng.between(1_000, 25_000));
        after(2_000, this::declareSites);
        long atMs = FIRST_OUTAGE_MS;
        for (SiteOutage outage : outages) {
            after(atMs - prng.between(100, 900), () -> elections.transfer(SimSites.voter(outage.controllerSite())));
            after(atMs, () -> begin(outage));
            atMs += durationMs(outage) + prng.between(2_000, PAUSE_MAX_MS);
        }
    }

    static Simulation.Outcome run(long seed, boolean transactions, boolean verbose) {
        Prng prng = new Prng(seed).fork("outages");
        return run(
                seed,
                Stream.generate(() -> SiteOutage.draw(prng)).limit(OUTAGES).toList(),
                transactions,
                verbose);
    }

    static Simulation.Outcome run(long seed, List<SiteOutage> outages, boolean transactions, boolean verbose) {
        Prng prng = new Prng(seed).fork("config");
        long faultsMs = FIRST_OUTAGE_MS
                + outages.stream()
                        .mapToLong(each -> durationMs(each) + PAUSE_MAX_MS)
                        .sum()
                - PAUSE_MAX_MS;
        SimulationConfig config = new SimulationConfig(
                prng.chance(0.5) ? 4 : 6,
                1,
                3,
                2,
                prng.chance(0.3),
                false,
                10_000,
                1_500,
                20_000,
                -1,
                -1,
                faultsMs,
                0,
                64,
                false,
                false,
                false,
                transactions);
        return Simulation.observe(seed, config, new FaultPlan(List.of()), verbose, stage -> {
            var unused = new SiteSimulation(stage, outages);
        });
    }

    /** Runs seeds until their number or a time limit other than 0 is reached, and returns whether all passed. */
    static boolean campaign(long first, long seeds, long limitMs, boolean transactions, Consumer<String> out) {
        return MirrorSimulation.campaign(first, seeds, limitMs, "sites", seed -> run(seed, transactions, false), out);
    }

    private static long durationMs(SiteOutage outage) {
        return switch (outage.kind()) {
            case CUT_THEN_LOSS, THIRD_THEN_LOSS, BROKER_THEN_CUT -> SECOND_FAULT_MS + OUTAGE_MS;
            default -> OUTAGE_MS;
        };
    }

    private void declareSites() {
        SortedMap<Integer, String> racks = new TreeMap<>();
        for (int site = 0; site <= THIRD; site++) {
            racks.put(SimSites.voter(site), SimSites.rack(site));
        }
        command(new SetVoterRacks(racks));
        configure(Sites.PRIMARY_RACK, SimSites.rack(prng.below(2)));
        configure("min.insync.racks", prng.chance(0.3) ? "2" : "1");
    }

    private void begin(SiteOutage outage) {
        if (Sites.primary(stage.quorum().image()) == null) {
            world.violated("the sites are declared", "primary.rack was refused");
        }
        world.say("outage " + outage);
        world.reached("sites: " + outage.kind());
        invariants.onNetworkChange();
        inject(outage.kind(), outage.site());
        after(prng.between(500, OUTAGE_MS - 2_000), () -> operate(outage));
        after(durationMs(outage), invariants::onNetworkChange);
    }

    private void inject(SiteOutage.Kind kind, int site) {
        switch (kind) {
            case KILL, POWER, DISKS -> lose(kind, site);
            case SILENCE -> sites.isolate(site, OUTAGE_MS);
            case CUT -> cutBothWays(0, 1, OUTAGE_MS);
            case CUT_ONE_WAY -> sites.cut(site, 1 - site, OUTAGE_MS);
            case CUT_THIRD -> cutBothWays(site, THIRD, OUTAGE_MS);
            case CUT_THIRD_ONE_WAY -> {
                boolean isOutbound = prng.chance(0.5);
                sites.cut(isOutbound ? site : THIRD, isOutbound ? THIRD : site, OUTAGE_MS);
            }
            case CUT_THEN_LOSS -> {
                cutBothWays(0, 1, SECOND_FAULT_MS + OUTAGE_MS);
                loseLater(site);
            }
            case THIRD_THEN_LOSS -> {
                sites.isolate(THIRD, SECOND_FAULT_MS + OUTAGE_MS);
                loseLater(site);
            }
            case BROKER_THEN_CUT -> {
                sites.machines(site).get(1).crash(false, SECOND_FAULT_MS + OUTAGE_MS);
                after(SECOND_FAULT_MS, () -> {
                    invariants.onNetworkChange();
                    cutBothWays(0, 1, OUTAGE_MS);
                });
            }
            case FLAP -> flap(world.nowMs() + OUTAGE_MS);
            case SLOW -> {
                sites.setDistance(0, 1, prng.between(100_000, 1_000_000));
                after(OUTAGE_MS / 2, () -> {
                    sites.setDistance(0, 1, distanceMicros);
                    invariants.onNetworkChange();
                });
            }
            default -> {
                invariants.beforeRollingRestart();
                restart(
                        Stream.of(site, 1 - site)
                                .flatMap(each -> sites.machines(each).stream())
                                .toList(),
                        world.nowMs() + OUTAGE_MS / 2);
            }
        }
    }

    private void loseLater(int site) {
        after(SECOND_FAULT_MS, () -> {
            invariants.onNetworkChange();
            lose(prng.pick(List.of(SiteOutage.Kind.KILL, SiteOutage.Kind.POWER, SiteOutage.Kind.DISKS)), site);
        });
    }

    /** The site's voter keeps its log. */
    private void lose(SiteOutage.Kind kind, int site) {
        if (kind != SiteOutage.Kind.KILL) {
            invariants.beforeDataLoss(site);
        }
        sites.isolate(site, OUTAGE_MS);
        for (Machine machine : sites.machines(site)) {
            long downMs = OUTAGE_MS + prng.between(0, 500);
            if (kind == SiteOutage.Kind.DISKS) {
                machine.replaceDisk(downMs);
            } else {
                machine.crash(kind == SiteOutage.Kind.POWER, downMs);
            }
        }
    }

    private void cutBothWays(int a, int b, long forMs) {
        sites.cut(a, b, forMs);
        sites.cut(b, a, forMs);
    }

    private void flap(long untilMs) {
        long downMs = prng.between(300, 4_000);
        if (world.nowMs() + downMs < untilMs) {
            invariants.onNetworkChange();
            cutBothWays(0, 1, downMs);
            after(downMs, invariants::onNetworkChange);
            after(downMs + prng.between(300, 3_000), () -> flap(untilMs));
        }
    }

    /** Like an orchestrator, asks a broker to stop as soon as the previous one serves again, whether or not it has caught up. */
    private void restart(List<Machine> machines, long untilMs) {
        if (machines.isEmpty() || world.nowMs() >= untilMs) {
            return;
        }
        Machine machine = machines.get(0);
        SimBroker broker = machine.broker();
        if (broker == null
                || !stage.machines().stream().map(Machine::broker).allMatch(each -> each != null && each.isRunning())) {
            after(50, () -> restart(machines, untilMs));
        } else {
            machine.whenStopped(() -> restart(machines.subList(1, machines.size()), untilMs));
            broker.leaveSafely(Long.MAX_VALUE, prng.between(100, 1_000));
        }
    }

    private void operate(SiteOutage outage) {
        world.reached("sites: operator step " + outage.step());
        switch (outage.step()) {
            case CREATE_TOPIC ->
                command(new CreateTopic(
                        "late" + world.nowMs(), prng.uuid(), 2, stage.replicationFactor(), new TreeMap<>(), List.of()));
            case DECOMMISSION -> {
                List<Machine> machines = sites.machines(outage.site());
                if (machines.size() > 2) {
                    command(new BalancerCommands.Alter(AlterBalancerRequest.newBuilder()
                            .addDecommission(machines.get(2).node())
                            .build()));
                }
            }
            case CHANGE_PRIMARY -> configure(Sites.PRIMARY_RACK, SimSites.rack(prng.below(2)));
            case LOWER_RACKS -> {
                configure("min.insync.racks", "1");
                after(OUTAGE_MS, () -> configure("min.insync.racks", "2"));
            }
            default -> {}
        }
    }

    private void configure(String key, String value) {
        command(new AlterConfigs(List.of(new ConfigChange(null, key, value))));
    }

    /** The operator reaches the controller wherever it is. */
    private void command(ClusterCommand command) {
        stage.quorum()
                .voters()
                .get(stage.quorum().leaderNode() - SimSites.voter(0))
                .propose(command);
    }

    private void after(long delayMs, Runnable action) {
        world.after(delayMs * 1000, null, World.FAULT, action);
    }
}
