// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import io.tidemark.benchmarks.report.RunResult.CurvePoint;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** One load on a running cluster. */
public interface Scenario {
    /** Name in results and on the command line. */
    String name();

    /** Runs it on topics of its own, which it deletes. */
    Outcome run(LogSystem system, RunTimes times) throws IOException, InterruptedException;

    /** How a suite schedules it. */
    default Timing timing() {
        return Timing.SHORT;
    }

    /** Whether the named system takes part. */
    default boolean runsOn(String system) {
        return true;
    }

    /** What the nodes must be started with. */
    default Needs needs() {
        return Needs.NOTHING;
    }

    /** Whether it starts a cluster of its own, so that the running one needs no warm-up. */
    default boolean hasOwnCluster() {
        return false;
    }

    /** Makes the cluster usable again after a run that killed a node. */
    default void repair(LogSystem system) throws IOException, InterruptedException {}

    /**
     * Node settings, which then apply to all scenarios of the run.
     *
     * @param hasStore whether the nodes get a store for tiered topics
     */
    record Needs(Map<String, String> kafka, Map<String, String> tidemark, boolean hasStore) {
        static final Needs NOTHING = new Needs(Map.of(), Map.of(), false);
    }

    /**
     * A scenario's needs in a suite.
     *
     * @param weight its share of the time, roughly the seconds that it needs for each system
     * @param hasShortTurns whether turns can be discarded as warm-up, and at least two are measured
     */
    record Timing(int weight, boolean hasShortTurns) {
        /** That of most scenarios. */
        public static final Timing SHORT = shortTurns(22);

        static Timing shortTurns(int weight) {
            return new Timing(weight, true);
        }

        static Timing longTurns(int weight) {
            return new Timing(weight, false);
        }
    }

    /**
     * The result of a scenario.
     *
     * @param metrics values by metric name
     * @param settings the parameters of the run
     * @param curves latency distributions
     */
    record Outcome(
            SortedMap<String, Double> metrics,
            SortedMap<String, String> settings,
            SortedMap<String, List<CurvePoint>> curves) {
        /** An outcome to fill. */
        static Outcome empty() {
            return new Outcome(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
        }

        void put(String metric, double value) {
            metrics.put(metric, value);
        }

        void note(String setting, Object value) {
            settings.put(setting, String.valueOf(value));
        }

        void describe(ProducerSettings producer, int valueBytes) {
            settings.put("acks", "all");
            settings.put("batch.size", String.valueOf(producer.batchBytes()));
            settings.put("buffer.memory", String.valueOf(producer.bufferBytes()));
            settings.put("linger.ms", String.valueOf(producer.lingerMs()));
            settings.put("valueBytes", String.valueOf(valueBytes));
        }
    }
}
