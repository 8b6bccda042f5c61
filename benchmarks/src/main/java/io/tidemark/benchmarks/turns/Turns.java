// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.turns;

import io.tidemark.benchmarks.load.Scenario;
import io.tidemark.benchmarks.load.Scenarios;
import io.tidemark.benchmarks.report.ResultFile;
import io.tidemark.benchmarks.report.RunResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/** Warms up the systems and then runs each scenario in alternating turns for its share of the time. */
public final class Turns {
    static final String WARM_UP_LOAD = "throughput-1k";
    /** Allows for a pair that takes longer than the one before. */
    private static final double MARGIN = 1.1;

    /** The fewest pairs that give an interval with 95 % confidence. */
    private static final int FEW_PAIRS = 6;

    private final Plan plan;
    private final Clusters clusters;
    private final ResultFile results;
    private boolean isComplete = true;

    /**
     * What to run.
     *
     * @param firstPair the number of each scenario's first pair
     * @param warmUpCapSeconds the longest warm-up of one cluster
     */
    public record Plan(
            List<String> systems, List<String> scenarios, int firstPair, int maxPairs, int warmUpCapSeconds) {}

    Turns(Plan plan, Clusters clusters, ResultFile results) {
        this.plan = plan;
        this.clusters = clusters;
        this.results = results;
    }

    /** Returns whether every scenario was measured on every system. */
    boolean run() throws IOException, InterruptedException {
        List<String> remaining = new ArrayList<>(plan.scenarios());
        try {
            if (!Scenarios.named(plan.scenarios()).stream().allMatch(Scenario::hasOwnCluster)) {
                warmUpClusters();
            }
            clusters.startProfiles();
            while (!remaining.isEmpty()) {
                measure(remaining.get(0), clusters.secondsLeft() * Schedule.share(remaining));
                remaining.remove(0);
            }
        } catch (TimeoutException e) {
            isComplete = false;
            warn("the time limit passed before these scenarios were measured: " + String.join(", ", remaining));
        }
        return isComplete;
    }

    private List<String> startSystems(String scenario) throws IOException, InterruptedException, TimeoutException {
        List<String> systems = new ArrayList<>(plan.systems());
        systems.removeIf(system -> !Schedule.runs(system, scenario));
        for (String system : systems) {
            clusters.start(system);
        }
        return systems;
    }

    private void warmUpClusters() throws IOException, InterruptedException, TimeoutException {
        for (String system : startSystems(WARM_UP_LOAD)) {
            List<SteadyRate.Sample> samples = new ArrayList<>();
            while (SteadyRate.of(samples, plan.warmUpCapSeconds()) == SteadyRate.State.WARMING) {
                double before = clusters.secondsLeft();
                RunResult turn = clusters.turn(system, WARM_UP_LOAD, 0);
                samples.add(new SteadyRate.Sample(
                        before - clusters.secondsLeft(),
                        turn.metrics().getOrDefault("mbPerSecond", 0.0),
                        compilerPercent(turn)));
            }
            results.append(
                    RunResult.method(Map.of("warm-up of " + system, Math.round(SteadyRate.seconds(samples)) + " s")));
            if (SteadyRate.of(samples, plan.warmUpCapSeconds()) == SteadyRate.State.CAPPED) {
                warn(system + " hit the warm-up cap of " + plan.warmUpCapSeconds() + " s before its rate was steady");
            }
        }
    }

    private void measure(String scenario, double seconds) throws IOException, InterruptedException, TimeoutException {
        double leftAtEnd = clusters.secondsLeft() - seconds;
        List<String> systems = startSystems(scenario);
        boolean isShort = Schedule.hasShortTurns(scenario);
        if (isShort && !scenario.equals(WARM_UP_LOAD)) {
            warmUpScenario(systems, scenario, leftAtEnd + seconds * 2 / 3, leftAtEnd);
        }
        int minPairs = isShort ? 2 : 1;
        for (int done = 0; done < plan.maxPairs() && !systems.isEmpty(); done++) {
            double before = clusters.secondsLeft();
            try {
                for (RunResult result : round(systems, scenario, plan.firstPair() + done)) {
                    results.append(result);
                }
            } catch (TimeoutException e) {
                if (done < minPairs) {
                    throw e;
                }
                return;
            }
            if (done + 1 >= minPairs && !fitsAgain(before, leftAtEnd)) {
                return;
            }
        }
    }

    /** Discards rounds until the code that this scenario adds has been compiled. */
    private void warmUpScenario(List<String> systems, String scenario, double leftAtCap, double leftAtEnd)
            throws IOException, InterruptedException, TimeoutException {
        List<String> compiling;
        double before;
        do {
            before = clusters.secondsLeft();
            compiling = round(systems, scenario, 0).stream()
                    .filter(turn -> compilerPercent(turn) > SteadyRate.QUIET_COMPILER_PERCENT)
                    .map(RunResult::system)
                    .toList();
        } while (!compiling.isEmpty()
                && plan.warmUpCapSeconds() > 0
                && fitsAgain(before, leftAtCap)
                && leavesTimeForPairs(before, leftAtEnd));
        if (!compiling.isEmpty()) {
            warn(scenario + " hit its warm-up cap while still compiling on " + String.join(", ", compiling));
        }
    }

    /** A run of only a few pairs needs them all, so another warm-up round must not take their time. */
    private boolean leavesTimeForPairs(double leftBefore, double leftAtEnd) {
        double roundSeconds = leftBefore - clusters.secondsLeft();
        return plan.maxPairs() > FEW_PAIRS || fitsAgain(leftBefore, leftAtEnd + plan.maxPairs() * roundSeconds);
    }

    private boolean fitsAgain(double leftBefore, double leftAtEnd) {
        double left = clusters.secondsLeft();
        return left - MARGIN * (leftBefore - left) >= leftAtEnd;
    }

    /** Gives each system one turn. A system that fails is removed from {@code systems}. */
    private List<RunResult> round(List<String> systems, String scenario, int pair)
            throws IOException, InterruptedException, TimeoutException {
        List<RunResult> turns = new ArrayList<>();
        for (String system : Schedule.order(systems, pair)) {
            try {
                turns.add(clusters.turn(system, scenario, pair));
            } catch (IOException e) {
                isComplete = false;
                systems.remove(system);
                warn(scenario + " failed on " + system + ": " + e.getMessage());
            }
        }
        return turns;
    }

    private static double compilerPercent(RunResult turn) {
        return turn.metrics().getOrDefault(Clusters.COMPILER_PERCENT, 0.0);
    }

    private void warn(String text) throws IOException {
        System.out.println("warning: " + text);
        results.append(RunResult.warning(text));
    }
}
