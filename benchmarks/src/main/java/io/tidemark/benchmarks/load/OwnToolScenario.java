// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;

/** Repeats {@code throughput-1k} with the system's own load tool, to show whether our load generator limits the system. */
final class OwnToolScenario implements Scenario {
    private static final int PARTITION_COUNT = 6;
    private static final int VALUE_BYTES = 1024;
    /** Enough records for one of the tool's periodic reports to cover a warmed-up client. */
    private static final long RECORDS_PER_MEASURED_SECOND = 40_000;

    @Override
    public String name() {
        return "own-tool";
    }

    @Override
    public Timing timing() {
        return Timing.longTurns(30);
    }

    @Override
    public Outcome run(LogSystem system, RunTimes times) throws IOException, InterruptedException {
        TopicSpec topic = new TopicSpec(name(), PARTITION_COUNT, false);
        system.createTopic(topic, RunTimes.LIMIT);
        Outcome outcome = Outcome.empty();
        outcome.describe(ProducerSettings.KAFKA_DEFAULT, VALUE_BYTES);
        try {
            long recordCount = times.measured().toSeconds() * RECORDS_PER_MEASURED_SECOND;
            system.runOwnTool(topic, ProducerSettings.KAFKA_DEFAULT, VALUE_BYTES, recordCount)
                    .ifPresent(recordsPerSecond -> {
                        outcome.metrics().put("recordsPerSecond", recordsPerSecond);
                        outcome.metrics().put("mbPerSecond", recordsPerSecond * VALUE_BYTES / 1e6);
                    });
            return outcome;
        } finally {
            system.deleteTopic(name());
        }
    }
}
