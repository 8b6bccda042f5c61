// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A separate node with one record in each of many partitions: their disk use, and the time from {@code kill -9} until all are read. */
record RecoveryScenario(int partitions) implements Scenario {
    /** Kafka limits the number of partitions that one request creates. */
    private static final int PER_TOPIC = 1_000;

    private static final int VALUE_BYTES = 1024;
    private static final Duration LIMIT = Duration.ofMinutes(10);

    @Override
    public String name() {
        return "recovery-" + partitions;
    }

    @Override
    public Timing timing() {
        return Timing.longTurns(10 + partitions / 30);
    }

    @Override
    public boolean hasOwnCluster() {
        return true;
    }

    @Override
    public Outcome run(LogSystem system, RunTimes times) throws IOException, InterruptedException {
        try (LogSystem node = system.singleNode()) {
            node.start();
            fill(node, new TopicSpec("first", 1));
            long emptyKib = allocatedKib(node.directory());
            List<TopicSpec> topics = new ArrayList<>();
            for (int first = 0; first < partitions; first += PER_TOPIC) {
                TopicSpec topic = new TopicSpec("from-" + first, Math.min(PER_TOPIC, partitions - first));
                fill(node, topic);
                topics.add(topic);
            }
            Outcome outcome = Outcome.empty();
            outcome.settings().put("nodes", "1");
            outcome.settings().put("partitions", String.valueOf(partitions));
            outcome.metrics()
                    .put("diskPerPartitionKib", (allocatedKib(node.directory()) - emptyKib) / (double) partitions);
            long killNanos = System.nanoTime();
            kill(node);
            node.start();
            for (TopicSpec topic : topics) {
                // The topic exists, so this only waits for its leaders.
                node.createTopic(topic, LIMIT);
                CatchUpScenario.read(node, topic, topic.partitionCount());
            }
            outcome.metrics().put("allReadableMs", (System.nanoTime() - killNanos) / 1e6);
            // A graceful shutdown would fsync every partition just before its removal.
            kill(node);
            return outcome;
        }
    }

    private static void fill(LogSystem node, TopicSpec topic) throws InterruptedException {
        node.createTopic(topic, LIMIT);
        try (LoadProducer producer = node.producer(ProducerSettings.KAFKA_DEFAULT)) {
            ClosedLoop.writeToEachPartition(producer, topic, new Values(VALUE_BYTES).shared());
        }
    }

    static void kill(LogSystem system) {
        for (ProcessHandle process : system.nodes()) {
            process.destroyForcibly();
            process.onExit().join();
        }
    }

    /** Counts blocks, because both systems have sparse files. The exit code is ignored: a running node may remove a listed file. */
    static long allocatedKib(Path directory) throws IOException {
        Process du = new ProcessBuilder("du", "-sk", "--exclude=output.log", directory.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output = du.inputReader()) {
            String line = output.readLine();
            if (line == null) {
                throw new IOException("du printed no size for " + directory);
            }
            return Long.parseLong(line.substring(0, line.indexOf('\t')));
        }
    }
}
