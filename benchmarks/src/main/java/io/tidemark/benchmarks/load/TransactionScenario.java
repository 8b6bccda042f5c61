// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

/** Back-to-back transactions of one Kafka producer, each with one record for each of three partitions. */
final class TransactionScenario implements Scenario {
    @Override
    public String name() {
        return "transactions";
    }

    @Override
    public boolean runsOn(String system) {
        return KafkaClients.runOn(system);
    }

    @Override
    public Outcome run(LogSystem system, RunTimes times) throws InterruptedException {
        TopicSpec topic = new TopicSpec(name(), 3, false);
        system.createTopic(topic, RunTimes.LIMIT);
        try {
            Outcome outcome = Outcome.empty();
            outcome.settings().put("partitions", String.valueOf(topic.partitionCount()));
            system.runTransactions(topic, times)
                    .ifPresent(rate -> outcome.metrics().put("transactionsPerSecond", rate));
            return outcome;
        } finally {
            system.deleteTopic(name());
        }
    }
}
