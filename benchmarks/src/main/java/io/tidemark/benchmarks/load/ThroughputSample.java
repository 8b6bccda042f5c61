// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.util.function.LongSupplier;

/** The acknowledged records and the resource use at one instant. */
record ThroughputSample(long nanos, long records, ResourceUse nodes, ResourceUse client) {
    static ThroughputSample now(LogSystem system, LongSupplier acknowledged) throws IOException {
        ResourceUse nodes = ResourceUse.of(system.nodes());
        ResourceUse client = ResourceUse.ofThisProcess();
        return new ThroughputSample(System.nanoTime(), acknowledged.getAsLong(), nodes, client);
    }

    double secondsSince(ThroughputSample before) {
        return (nanos - before.nanos) / 1e9;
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
        outcome.metrics().put("residentMb", nodes.residentMb());
        outcome.metrics().put("anonymousMb", nodes.anonymousMb());
        return outcome;
    }
}
