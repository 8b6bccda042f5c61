// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.faults.Fault;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The faults of a run with a queue. The common schedule hardly ever takes back a finished record or leaves a deposed leader with
 * members, so every fourth run adds the one, and every fourth the other. A quarter of those runs have no further faults, which would
 * often mask them.
 */
final class QueueFaults {
    private static final long FIRST_MS = 1_500;
    private static final int STALE_MS = 1_500;

    private QueueFaults() {}

    static FaultPlan of(long seed, SimulationConfig config) {
        boolean isAlone = seed % 16 == 2 || seed % 16 == 4;
        List<Fault> faults =
                new ArrayList<>(isAlone ? List.of() : FaultPlan.of(seed, config).faults());
        Prng prng = new Prng(seed).fork("stale leader");
        if (seed % 4 == 0) {
            electStaleReplica(faults, config, prng);
        } else if (seed % 4 == 2) {
            deposeUnawareLeaders(faults, config, prng);
        }
        faults.sort(Comparator.comparingLong(Fault::atMs));
        return new FaultPlan(faults);
    }

    /** One broker falls behind, and is elected uncleanly while all others are down. */
    private static void electStaleReplica(List<Fault> faults, SimulationConfig config, Prng prng) {
        int stale = prng.below(config.brokers());
        long behindMs = prng.between(FIRST_MS, 2_500);
        long aloneMs = Math.min(behindMs + 2_500, config.faultsMs() - 1_500);
        for (int broker = 0; broker < config.brokers(); broker++) {
            faults.add(
                    broker == stale
                            ? new Fault(behindMs, Fault.Kind.KILL, broker, 0, aloneMs - behindMs)
                            : new Fault(aloneMs, Fault.Kind.KILL, broker, 0, 3_000));
        }
        for (long atMs = aloneMs + 500; atMs <= Math.min(aloneMs + 3_000, config.faultsMs()); atMs += 500) {
            faults.add(new Fault(atMs, Fault.Kind.UNCLEAN, 0, 0, 0));
        }
    }

    /** The leaders keep moving while one broker at a time gets its metadata late. */
    private static void deposeUnawareLeaders(List<Fault> faults, SimulationConfig config, Prng prng) {
        for (long atMs = FIRST_MS; atMs + STALE_MS <= config.faultsMs(); atMs += STALE_MS + 100) {
            faults.add(new Fault(atMs, Fault.Kind.STALE_IMAGE, prng.below(config.brokers()), STALE_MS, STALE_MS));
            for (int topic = 0; topic < config.topics(); topic++) {
                faults.add(new Fault(atMs + 1, Fault.Kind.LEAD, topic, 0, STALE_MS));
            }
        }
    }
}
