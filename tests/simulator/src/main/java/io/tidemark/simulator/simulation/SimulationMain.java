// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Runs many seeds, {@code [--first N] [--seeds N] [--minutes N] [--threads N] [--swarm]}, one seed with a trace,
 * {@code --seed N [--swarm] [--shrink]}, or a saved plan, {@code --replay FILE}. Prints the steps per second, the coverage
 * and the violations, and exits with code 1 if an invariant was violated. With {@code --shrink} it prints the smallest plan
 * that still violates it. Without {@code --first} a campaign starts at a random seed. {@code --mirror} simulates two
 * clusters and a link, {@code --transactions} adds coordinators and transactional clients, and {@code --queue} adds share
 * groups to those. With {@code --tier} the topics are tiered. {@code --switches} switches a link between two clusters.
 * {@code --retractions} retracts and reinstates records, and {@code --sites} spans one cluster across two sites.
 */
public final class SimulationMain {
    private static final int SHRINK_RUNS = 400;
    private static final List<String> NAMES = List.of(
            "seeds",
            "minutes",
            "first",
            "swarm",
            "seed",
            "shrink",
            "replay",
            "mirror",
            "threads",
            "transactions",
            "tier",
            "queue",
            "sites",
            "switches",
            "retractions");

    private SimulationMain() {}

    /** Runs the command. */
    public static void main(String[] args) throws IOException {
        Map<String, String> options = options(args);
        boolean swarm = options.containsKey("swarm");
        boolean transactions = options.containsKey("transactions");
        String file = options.get("replay");
        if (file != null) {
            System.exit(one(Replay.parse(Files.readAllLines(Path.of(file))), options.containsKey("shrink")));
        }
        if (options.containsKey("retractions")) {
            System.exit(retractions(options) ? 0 : 1);
        }
        if (options.containsKey("sites") && options.containsKey("seed")) {
            Simulation.Outcome outcome = SiteSimulation.run(Long.parseLong(options.get("seed")), transactions, true);
            print(outcome);
            System.exit(outcome.violation() == null ? 0 : 1);
        }
        boolean mirror = options.containsKey("mirror");
        boolean tier = options.containsKey("tier");
        boolean queue = options.containsKey("queue");
        boolean switches = options.containsKey("switches");
        if ((mirror || tier || queue || switches) && options.containsKey("seed")) {
            long seed = Long.parseLong(options.get("seed"));
            Simulation.Outcome outcome = switches
                    ? SwitchSimulation.run(seed, true)
                    : queue
                            ? QueueSimulation.run(seed, swarm, true)
                            : tier
                                    ? TierSimulation.run(seed, swarm, transactions, true)
                                    : MirrorSimulation.run(seed, swarm, transactions, true);
            print(outcome);
            System.exit(outcome.violation() == null ? 0 : 1);
        }
        if (options.containsKey("seed")) {
            long seed = Long.parseLong(options.getOrDefault("seed", "1"));
            System.exit(one(Replay.of(seed, swarm, transactions), options.containsKey("shrink")));
        }
        Seeds range = Seeds.of(options);
        long first = range.first;
        long seeds = range.count;
        long limitMs = range.limitMs;
        if (switches) {
            System.exit(SwitchSimulation.campaign(first, seeds, limitMs, System.out::println) ? 0 : 1);
        } else if (options.containsKey("sites")) {
            System.exit(SiteSimulation.campaign(first, seeds, limitMs, transactions, System.out::println) ? 0 : 1);
        } else if (tier) {
            System.exit(
                    TierSimulation.campaign(first, seeds, limitMs, swarm, transactions, System.out::println) ? 0 : 1);
        } else if (mirror) {
            System.exit(
                    MirrorSimulation.campaign(first, seeds, limitMs, swarm, transactions, System.out::println) ? 0 : 1);
        }
        Campaign campaign = queue
                ? Campaign.ofQueues(swarm, System.out::println)
                : new Campaign(swarm, transactions, System.out::println);
        campaign.run(first, seeds, limitMs, Integer.parseInt(options.getOrDefault("threads", "1")));
        campaign.summary();
        System.exit(campaign.failures() == 0 ? 0 : 1);
    }

    private record Seeds(long first, long count, long limitMs) {
        static Seeds of(Map<String, String> options) {
            long first = options.containsKey("first")
                    ? Long.parseLong(options.get("first"))
                    : new SecureRandom().nextInt(Integer.MAX_VALUE);
            System.out.println("first seed " + first + "; repeat with --first " + first);
            long minutes = Long.parseLong(options.getOrDefault("minutes", "0"));
            long count = Long.parseLong(options.getOrDefault("seeds", minutes > 0 ? "1000000000" : "100"));
            return new Seeds(first, count, minutes * 60_000);
        }
    }

    private static boolean retractions(Map<String, String> options) {
        String seed = options.get("seed");
        if (seed == null) {
            Seeds seeds = Seeds.of(options);
            return RetractionSimulation.campaign(seeds.first, seeds.count, seeds.limitMs, System.out::println);
        }
        Simulation.Outcome outcome = RetractionSimulation.run(Long.parseLong(seed), true);
        print(outcome);
        return outcome.violation() == null;
    }

    private static void print(Simulation.Outcome outcome) {
        Violation violation = outcome.violation();
        outcome.lines().forEach(System.out::println);
        System.out.println(String.format(
                Locale.ROOT,
                "seed %d: %d steps, %d virtual ms, trace %016x, %s",
                outcome.seed(),
                outcome.steps(),
                outcome.virtualMs(),
                outcome.hash(),
                violation == null ? "nothing broken" : violation));
    }

    private static int one(Replay replay, boolean shrink) {
        Simulation.Outcome outcome = replay.run(true);
        Violation violation = outcome.violation();
        print(outcome);
        if (violation != null && shrink) {
            SimulationConfig config = replay.config();
            FaultPlan small =
                    new Shrinker(replay.seed(), config, violation.invariant()).shrink(replay.plan(), SHRINK_RUNS);
            System.out.println("# breaks " + violation.invariant());
            new Replay(replay.seed(), replay.swarm(), replay.transactions(), small)
                    .lines()
                    .forEach(System.out::println);
        }
        return violation == null ? 0 : 1;
    }

    private static SortedMap<String, String> options(String[] args) {
        SortedMap<String, String> options = new TreeMap<>();
        for (int i = 0; i < args.length; i++) {
            String name = args[i].replaceFirst("^--", "");
            boolean hasValue = i + 1 < args.length && !args[i + 1].startsWith("--");
            options.put(name, hasValue ? args[++i] : "");
        }
        for (String name : options.keySet()) {
            if (!NAMES.contains(name)) {
                System.err.println("unknown option --" + name + "; known are " + NAMES);
                System.exit(2);
            }
        }
        if (Stream.of("tier", "queue").anyMatch(name -> options.containsKey(name))
                && Stream.of("mirror", "replay", "shrink", "tier", "queue")
                                .filter(name -> options.containsKey(name))
                                .count()
                        > 1) {
            System.err.println("--tier and --queue cannot be combined with each other, --mirror, --replay or --shrink");
            System.exit(2);
        }
        for (String mode : List.of("switches", "retractions")) {
            if (options.containsKey(mode)
                    && !List.of(mode, "seed", "seeds", "first", "minutes").containsAll(options.keySet())) {
                System.err.println("--" + mode + " can be combined only with --seed, --seeds, --first and --minutes");
                System.exit(2);
            }
        }
        if (options.containsKey("sites")
                && !List.of("sites", "transactions", "seed", "seeds", "first", "minutes")
                        .containsAll(options.keySet())) {
            System.err.println(
                    "--sites can be combined only with --transactions, --seed, --seeds, --first and --minutes");
            System.exit(2);
        }
        String threads = options.get("threads");
        if (threads != null
                && (!threads.matches("[1-9][0-9]{0,2}")
                        || options.containsKey("mirror")
                        || options.containsKey("tier"))) {
            System.err.println(
                    "--threads takes a number from 1 to 999, and cannot be combined with --mirror or --tier");
            System.exit(2);
        }
        return options;
    }
}
