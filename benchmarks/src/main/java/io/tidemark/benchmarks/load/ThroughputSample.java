// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.util.function.LongSupplier;

/** The acknowledged records and the resource use at one instant. */
record ThroughputSample(long nanos, long records, ResourceUse nodes, ResourceUse client, MachineUse machine) {
    static ThroughputSample now(LogSystem system, LongSupplier acknowledged) throws IOException {
        ResourceUse nodes = ResourceUse.of(system.nodes());
        ResourceUse client = ResourceUse.ofThisProcess();
        return new ThroughputSample(System.nanoTime(), acknowledged.getAsLong(), nodes, client, MachineUse.now());
    }

    double secondsSince(ThroughputSample before) {
        return (nanos - before.nanos) / 1e9;
    }

    /** The whole machine's disk writes and steal, which explain a rate. */
    void addMachineUseSince(ThroughputSample before, Scenario.Outcome outcome) {
        outcome.put(
                "diskMbPerSecond",
                (machine.diskWrittenBytes() - before.machine.diskWrittenBytes()) / 1e6 / secondsSince(before));
        outcome.put("stealPercent", machine.stealPercentSince(before.machine));
    }

    Scenario.Outcome since(ThroughputSample before, int valueBytes) {
        double count = records - before.records;
        double bytes = count * valueBytes;
        Scenario.Outcome outcome = Scenario.Outcome.empty();
        outcome.metrics().put("mbPerSecond", bytes / 1e6 / secondsSince(before));
        outcome.metrics().put("recordsPerSecond", count / secondsSince(before));
        if (count > 0) {
            double gb = bytes / 1e9;
            outcome.metrics().put("nodeCpuSecondsPerGb", (nodes.cpuSeconds() - before.nodes.cpuSeconds()) / gb);
            outcome.metrics().put("clientCpuSecondsPerGb", (client.cpuSeconds() - before.client.cpuSeconds()) / gb);
        }
        addMachineUseSince(before, outcome);
        outcome.metrics().put("residentMb", nodes.residentMb());
        outcome.metrics().put("anonymousMb", nodes.anonymousMb());
        return outcome;
    }
}
