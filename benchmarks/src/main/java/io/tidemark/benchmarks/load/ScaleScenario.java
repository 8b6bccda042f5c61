// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A separate cluster with many partitions: what they cost to create, to keep, and to bring back after {@code kill -9}. */
record ScaleScenario(int partitions) implements Scenario {
    private static final int PER_TOPIC = 100;
    private static final int VALUE_BYTES = 100;
    /** The same at every size, and enough for the largest. The result has the part that is in use. */
    private static final String HEAP = "3g";
    /** Beyond this, Kafka needs more descriptors and mappings than Linux allows by default. */
    private static final int KAFKA_MAX_PARTITIONS = 10_000;

    /** Tidemark's work for idle partitions comes in bursts, the rarest of which is a fetch every 128 s. */
    private static final Duration IDLE_CYCLE = Duration.ofSeconds(130);

    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    @Override
    public String name() {
        return "scale-" + partitions;
    }

    @Override
    public boolean runsOn(String system) {
        return KafkaClients.runOn(system) && (partitions <= KAFKA_MAX_PARTITIONS || system.startsWith("tidemark"));
    }

    @Override
    public boolean hasOwnCluster() {
        return true;
    }

    @Override
    public Timing timing() {
        return Timing.longTurns(hasFewPartitions() ? 60 : 220 + Math.min(partitions, 2 * KAFKA_MAX_PARTITIONS) / 40);
    }

    private boolean hasFewPartitions() {
        return partitions <= PER_TOPIC;
    }

    @Override
    public Outcome run(LogSystem system, RunTimes times) throws IOException, InterruptedException {
        try (LogSystem cluster = system.sibling(HEAP)) {
            cluster.start();
            TopicSpec first = new TopicSpec("first", TopicSpec.REPLICATION_FACTOR);
            cluster.createTopic(first, LIMIT);
            try (KafkaClients clients = new KafkaClients(cluster)) {
                writeToAll(cluster, List.of(first), 0);
                Outcome outcome = Outcome.empty();
                outcome.note("partitions", partitions);
                outcome.note("heap", HEAP);
                double emptyHeapBytes = liveHeapBytes(cluster);
                create(cluster, times, outcome);
                rejoin(cluster, clients, outcome);
                clients.requireCommittedOnce(topics(), new NumberedValues(VALUE_BYTES), 3 * partitions, LIMIT);
                // Last, because a full collection can pause a large node until it is fenced.
                double heapBytes = liveHeapBytes(cluster);
                outcome.put("liveHeapMib", heapBytes / (1 << 20));
                outcome.put("heapPerReplicaKib", (heapBytes - emptyHeapBytes) / 1024 / partitions);
                return outcome;
            } finally {
                // A graceful shutdown would fsync every partition just before its removal.
                RecoveryScenario.kill(cluster);
            }
        }
    }

    private List<TopicSpec> topics() {
        return IntStream.iterate(0, first -> first < partitions, first -> first + PER_TOPIC)
                .mapToObj(first -> new TopicSpec("from-" + first, Math.min(PER_TOPIC, partitions - first)))
                .toList();
    }

    private void create(LogSystem cluster, RunTimes times, Outcome outcome) throws IOException, InterruptedException {
        long emptyKib = RecoveryScenario.allocatedKib(cluster.directory());
        ThroughputSample from = ThroughputSample.now(cluster, () -> 0);
        for (TopicSpec topic : topics()) {
            cluster.createTopic(topic, LIMIT);
        }
        writeToAll(cluster, topics(), 0);
        ThroughputSample to = ThroughputSample.now(cluster, () -> 0);
        outcome.put("createAndWriteMs", to.secondsSince(from) * 1e3);
        outcome.put("createCpuMs", (to.nodes().cpuSeconds() - from.nodes().cpuSeconds()) * 1e3);
        to.addMachineUseSince(from, outcome);
        Duration idle = hasFewPartitions() ? IdleScenario.measuredTime(times) : IDLE_CYCLE;
        outcome.put("idleCpuPercent", IdleScenario.settledCpuPercent(cluster, times, idle));
        double replicas = (double) partitions * TopicSpec.REPLICATION_FACTOR;
        outcome.put("diskPerReplicaKib", (RecoveryScenario.allocatedKib(cluster.directory()) - emptyKib) / replicas);
    }

    private void rejoin(LogSystem cluster, KafkaClients clients, Outcome outcome)
            throws IOException, InterruptedException {
        // Not the controller, whose failover is another measure.
        int controller = KafkaClients.get(
                        clients.admin().describeMetadataQuorum().quorumInfo())
                .leaderId();
        ProcessHandle victim = cluster.node(controller % TopicSpec.REPLICATION_FACTOR + 1);
        victim.destroyForcibly();
        victim.onExit().join();
        // These are acknowledged only once the node has left every ISR, and it must fetch them to return.
        writeToAll(cluster, topics(), partitions);
        long startNanos = System.nanoTime();
        cluster.start();
        for (TopicSpec topic : topics()) {
            Waiting.until(
                    "the return of a node to " + topic.name(),
                    LIMIT,
                    () -> KafkaClients.isInSync(clients.describe(topic)));
        }
        outcome.put("rejoinMs", (System.nanoTime() - startNanos) / 1e6);
        writeToAll(cluster, topics(), 2 * partitions);
    }

    private static void writeToAll(LogSystem cluster, List<TopicSpec> topics, int firstNumber) {
        NumberedValues values = new NumberedValues(VALUE_BYTES);
        AtomicReference<@Nullable Throwable> failed = new AtomicReference<>();
        int number = firstNumber;
        try (LoadProducer producer = cluster.producer(ProducerSettings.KAFKA_DEFAULT)) {
            for (TopicSpec topic : topics) {
                for (int partition = 0; partition < topic.partitionCount(); partition++) {
                    producer.send(
                            topic.name(),
                            partition,
                            values.value(number++),
                            failure -> failed.compareAndSet(null, failure));
                }
            }
            producer.flush();
        }
        if (failed.get() != null) {
            throw new IllegalStateException("a write failed", failed.get());
        }
    }

    /** The largest of the nodes' heaps after a full collection, which a class histogram begins with. */
    private static double liveHeapBytes(LogSystem cluster) throws IOException, InterruptedException {
        long largest = 0;
        for (ProcessHandle node : cluster.nodes()) {
            String jcmd =
                    Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
            Process histogram = new ProcessBuilder(jcmd, String.valueOf(node.pid()), "GC.class_histogram")
                    .redirectErrorStream(true)
                    .start();
            String output = new String(histogram.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            Matcher total = TOTAL.matcher(output);
            if (histogram.waitFor() != 0 || !total.find()) {
                throw new IOException("jcmd printed no class histogram of process " + node.pid() + ": " + output);
            }
            largest = Math.max(largest, Long.parseLong(total.group(1)));
        }
        return (double) largest;
    }
}
