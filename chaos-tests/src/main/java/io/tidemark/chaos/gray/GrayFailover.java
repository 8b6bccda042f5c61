// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.gray;

import io.tidemark.chaos.process.NodePages;
import io.tidemark.chaos.process.NodePlan;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.process.ProxyNetwork;
import io.tidemark.chaos.process.Storage;
import io.tidemark.chaos.runner.Run;
import io.tidemark.chaos.runner.Runner;
import io.tidemark.chaos.runner.Workload;
import io.tidemark.chaos.workload.EvenLoad;
import io.tidemark.cli.verify.DeliveryProof;
import io.tidemark.cli.verify.Ledger;
import io.tidemark.cli.verify.PacedWriter;
import io.tidemark.cli.verify.ProofReader;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.v1.PartitionRecord;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Three nodes with default settings take 20 records a second on each of three partitions, with acks=all, while one node
 * has a gray failure. Prints the write pauses. Exits with 1 if a pause exceeds the bound, a record is missing,
 * or the faulty node reports that it is ready.
 */
@Command(name = "gray", description = "Measure the write pause while one node has a gray failure.")
public final class GrayFailover implements Workload {
    private static final int NODES = 3;
    private static final int ARRANGE_ATTEMPTS = 5;
    private static final int RECORDS_PER_PARTITION_PER_SECOND = 20;
    private static final Duration READ_LIMIT = Duration.ofMinutes(3);
    private static final Duration SETTLE = Duration.ofSeconds(4);
    private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(90);

    /** Whether the faulty node also leads the metadata quorum. */
    enum Victim {
        BROKER,
        CONTROLLER
    }

    @Option(names = "--faults", split = ",", description = "any of ${COMPLETION-CANDIDATES}; FROZEN_* need root")
    private List<GrayFault> faults = List.of(GrayFault.HALF_OPEN, GrayFault.HUNG_MAPPED, GrayFault.HUNG_WRITE);

    @Option(names = "--victims", split = ",", description = "any of ${COMPLETION-CANDIDATES}; both by default")
    private List<Victim> victims = List.of(Victim.values());

    @Option(names = "--seconds", description = "duration of each fault (${DEFAULT-VALUE})")
    private int seconds = 15;

    @Option(names = "--bound-ms", description = "longest acceptable pause (${DEFAULT-VALUE})")
    private long boundMs = 5_000;

    private final PrintStream out = System.out;

    @Override
    public void validate() {
        if (!storage().isPossible()) {
            throw new IllegalArgumentException(
                    "Freezing a file system needs root, mkfs.ext4 and a loop device; use the HUNG_* faults.");
        }
        if (seconds * 1_000L <= boundMs) {
            throw new IllegalArgumentException(
                    "--seconds must exceed --bound-ms, or the end of the fault would pass for a failover.");
        }
    }

    private Storage storage() {
        return faults.stream().anyMatch(GrayFault::needsDiskImage) ? Storage.IMAGE : Storage.PLAIN;
    }

    @Override
    public void run(Runner runner) throws IOException, InterruptedException {
        runner.run("gray", Map.of(), this::perform);
    }

    private void perform(Run run) throws IOException {
        boolean hasSeams = faults.stream().anyMatch(GrayFault::needsSeams);
        ProcessCluster cluster = run.start(run.setup(NODES).on(storage()).having(0, hasSeams), new ProxyNetwork());
        out.println("| fault | victim | pause where it led, ms | where it followed, ms | records | its /ready |");
        out.println("|---|---|---|---|---|---|");
        int number = 0;
        for (GrayFault fault : faults) {
            for (Victim victim : victims) {
                measure(run, cluster, "gray-" + number++, fault, victim);
            }
        }
    }

    private void measure(Run run, ProcessCluster cluster, String topic, GrayFault fault, Victim victim)
            throws IOException {
        cluster.createTopic(topic, NODES, Map.of());
        List<TopicPartition> partitions = IntStream.range(0, NODES)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
        EvenLoad load = new EvenLoad(topic, NODES, fault.recordBytes);
        Ledger ledger = new Ledger(0);
        ClientConfig defaults = new ClientConfig(Map.of(
                "bootstrap.servers",
                cluster.nodes().stream().map(NodePlan::address).collect(Collectors.joining(","))));
        try (Producer producer = Producer.create(defaults);
                Consumer consumer = Consumer.create(defaults)) {
            PacedWriter writer =
                    new PacedWriter(producer, NODES * RECORDS_PER_PARTITION_PER_SECOND, ledger.recording(load));
            List<PartitionRecord> before = arrange(cluster, topic, victim, () -> {
                writer.sendFor(SETTLE);
                writer.flush();
            });
            int nodeId = before.get(0).getLeader();
            load.startMeasuring();
            Closeable injected = fault.inject(cluster, nodeId);
            String readiness;
            try (injected) {
                writer.sendFor(Duration.ofSeconds(seconds));
                readiness = NodePages.readiness(cluster.plan(nodeId));
            }
            writer.sendFor(SETTLE);
            writer.requireAllAcknowledged();
            cluster.awaitWhole(topic, RECOVERY_LIMIT);
            Map<Boolean, Long> pauses = IntStream.range(0, NODES)
                    .boxed()
                    .collect(Collectors.toMap(
                            partition -> before.get(partition).getLeader() == nodeId, load::longestPauseMs, Math::max));
            boolean intact = new ProofReader(consumer, partitions, new DeliveryProof(ledger))
                    .readToEnd(READ_LIMIT)
                    .isProven();
            String row = String.format(
                    Locale.ROOT,
                    "| %s | %s %d | %s | %s | %s | %s |",
                    fault,
                    victim,
                    nodeId,
                    pauses.get(true),
                    Objects.toString(pauses.get(false), "-"),
                    intact ? "intact" : "WRONG",
                    readiness);
            out.println(row);
            if (!intact || readiness.equals("ready") || Collections.max(pauses.values()) > boundMs) {
                run.violation("GrayNodeIsReplaced", row);
            }
        }
    }

    /** Gives the leader of partition 0 the victim's role and warms up. Repeats if a leader moved in the meantime. */
    private static List<PartitionRecord> arrange(ProcessCluster cluster, String topic, Victim victim, Runnable warmUp) {
        for (int attempt = 0; attempt < ARRANGE_ATTEMPTS; attempt++) {
            cluster.awaitWhole(topic, RECOVERY_LIMIT);
            List<PartitionRecord> partitions = cluster.describe(topic).getPartitionsList();
            int nodeId = partitions.get(0).getLeader();
            int controller = victim == Victim.CONTROLLER ? nodeId : nodeId % NODES + 1;
            cluster.changes().lead(controller);
            warmUp.run();
            if (cluster.controller() == controller
                    && partitions.equals(cluster.describe(topic).getPartitionsList())) {
                return partitions;
            }
        }
        throw new IllegalStateException("leaders keep moving without a fault; run this on a less loaded machine");
    }
}
