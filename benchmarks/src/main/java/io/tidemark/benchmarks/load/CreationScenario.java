// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;

/** Creates a topic of 500 partitions on a running cluster, and writes one record to each. */
record CreationScenario() implements Scenario {
    private static final int PARTITIONS = 500;

    @Override
    public String name() {
        return "create-" + PARTITIONS;
    }

    @Override
    public Outcome run(LogSystem system, RunTimes times) throws IOException, InterruptedException {
        TopicSpec topic = new TopicSpec(name(), PARTITIONS);
        ThroughputSample from = ThroughputSample.now(system, () -> 0);
        system.createTopic(topic, RunTimes.LIMIT);
        try (LoadProducer producer = system.producer(ProducerSettings.KAFKA_DEFAULT)) {
            ClosedLoop.writeToEachPartition(producer, topic, new byte[100]);
            ThroughputSample to = ThroughputSample.now(system, () -> PARTITIONS);
            Outcome outcome = Outcome.empty();
            outcome.put("createAndWriteMs", to.secondsSince(from) * 1e3);
            outcome.put("createCpuMs", (to.nodes().cpuSeconds() - from.nodes().cpuSeconds()) * 1e3);
            to.addMachineUseSince(from, outcome);
            return outcome;
        } finally {
            system.deleteTopic(name());
        }
    }
}
