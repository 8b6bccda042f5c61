// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Finds the fastest of several loads for a system, once, and then measures that load. The trials are not reported as results,
 * because the maximum of noisy trials is biased upwards.
 */
final class BestScenario implements Scenario {
    private final String name;
    private final List<Scenario> candidates;
    private final Map<String, Scenario> bestBySystem = new HashMap<>();

    BestScenario(String name, List<Scenario> candidates) {
        this.name = name;
        this.candidates = List.copyOf(candidates);
    }

    static BestScenario of(String name, String compression) {
        ProducerSettings large = ProducerSettings.tuned(256 << 10, compression);
        ProducerSettings largest = ProducerSettings.tuned(1_000_000, compression);
        return new BestScenario(
                name,
                List.of(
                        new MultiClientScenario(name + "-a", 1, 0, 6, large, false),
                        new MultiClientScenario(name + "-b", 1, 0, 24, large, false),
                        new MultiClientScenario(name + "-c", 4, 0, 12, large, false),
                        new MultiClientScenario(name + "-d", 2, 0, 6, largest, false)));
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Timing timing() {
        return Timing.shortTurns(75);
    }

    @Override
    public Outcome run(LogSystem system, RunTimes times) throws IOException, InterruptedException {
        Scenario best = bestBySystem.get(system.name());
        if (best == null) {
            best = search(
                    system,
                    times.with(times.warmUp().dividedBy(2), times.measured().dividedBy(2)));
            bestBySystem.put(system.name(), best);
        }
        return best.run(system, times);
    }

    /** Tries the candidates forwards and then backwards, so that a steady drift favours none. */
    private Scenario search(LogSystem system, RunTimes trial) throws IOException, InterruptedException {
        int count = candidates.size();
        double[] rates = new double[count];
        for (int step = 0; step < 2 * count; step++) {
            int index = Math.min(step, 2 * count - 1 - step);
            rates[index] += candidates.get(index).run(system, trial).metrics().getOrDefault("mbPerSecond", 0.0);
            // Lets the nodes remove the trial's topic.
            TimeUnit.NANOSECONDS.sleep(trial.warmUp().toNanos());
        }
        return candidates.get(IntStream.range(0, count)
                .boxed()
                .max(Comparator.comparingDouble(index -> rates[index]))
                .orElseThrow());
    }
}
