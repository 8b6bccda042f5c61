// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.tier;

import io.tidemark.chaos.process.LoopbackNetwork;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.process.Shell;
import io.tidemark.chaos.runner.Run;
import io.tidemark.chaos.runner.Runner;
import io.tidemark.chaos.runner.Workload;
import io.tidemark.chaos.workload.EvenLoad;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.verify.DeliveryProof;
import io.tidemark.cli.verify.Ledger;
import io.tidemark.cli.verify.PacedWriter;
import io.tidemark.cli.verify.ProofReader;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.producer.Producer;
import io.tidemark.v1.ReplicaDescription;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Writes to a tiered topic that keeps almost nothing on disk, and injects one fault a round. Writes must continue during each, and
 * after each a new consumer must read every acknowledged record from offset 0.
 */
@Command(name = "tier", description = "Check tiered storage under faults of nodes and of the store.")
public final class TierChaos implements Workload {
    static final String TOPIC = "tiered";
    static final Duration LIMIT = Duration.ofMinutes(2);

    private static final int PARTITIONS = 3;
    private static final int RECORD_BYTES = 1_000;
    private static final int RECORDS_PER_S = 500;

    @Option(names = "--rounds", description = "faults in one run (${DEFAULT-VALUE})")
    private int rounds = TierFault.values().length;

    @Override
    public void validate() {
        if (rounds < 1) {
            throw new IllegalArgumentException("--rounds must be at least 1");
        }
    }

    @Override
    public void run(Runner runner) throws IOException, InterruptedException {
        runner.run("tier", Map.of(), this::perform);
    }

    private void perform(Run run) throws IOException {
        Path objects = Files.createDirectories(run.directory().resolve("objects"));
        Path store = Files.createSymbolicLink(run.directory().resolve("store"), objects);
        ProcessCluster cluster = run.start(
                run.setup(3)
                        .withDefault("remote.log.storage.url", store.toString())
                        .withDefault("remote.log.delete.delay.ms", "5000")
                        .withDefault("log.retention.check.interval.ms", "200"),
                new LoopbackNetwork());
        cluster.createTopic(
                TOPIC,
                PARTITIONS,
                Map.of("remote.storage.enable", "true", "local.retention.bytes", "65536", "segment.bytes", "65536"));
        cluster.awaitWhole(TOPIC, LIMIT);
        Ledger ledger = new Ledger(1 << 16);
        try (Producer producer = Producer.create(cluster.config().with("delivery.timeout.ms", "120000"));
                Admin admin = Admin.create(cluster.config())) {
            PacedWriter writer = new PacedWriter(
                    producer, RECORDS_PER_S, ledger.recording(new EvenLoad(TOPIC, PARTITIONS, RECORD_BYTES)));
            CompletableFuture<Void> writing = writer.start("tier-writer", Long.MAX_VALUE);
            try {
                strike(run, cluster, admin, store, writer, ledger);
            } finally {
                writer.stop();
                writing.join();
            }
            writer.flush();
            run.count("records acknowledged", writer.totals().acknowledged());
            read(run, cluster, ledger);
        }
        verify(run, cluster);
        if (run.verdict().isGood()) {
            cluster.stop(cluster.nodeIds());
            Shell.run("rm", "-rf", objects.toString());
        }
    }

    private void strike(Run run, ProcessCluster cluster, Admin admin, Path store, PacedWriter writer, Ledger ledger)
            throws IOException {
        Random random = new Random(run.seed());
        List<TierFault> faults = new ArrayList<>();
        for (int round = 0; round < rounds && run.verdict().isGood(); round++) {
            if (faults.isEmpty()) {
                faults.addAll(List.of(TierFault.values()));
            }
            TierFault fault = faults.remove(random.nextInt(faults.size()));
            int leader = cluster.describe(TOPIC)
                    .getPartitions(random.nextInt(PARTITIONS))
                    .getLeader();
            int records = RECORDS_PER_S + random.nextInt(3 * RECORDS_PER_S);
            try {
                awaitLocalDeletion(admin);
                fault.inject(cluster, leader, store, () -> awaitWrites(writer, records));
                cluster.awaitWhole(TOPIC, LIMIT);
                awaitLocalDeletion(admin);
                read(run, cluster, ledger);
            } catch (IllegalStateException | CommandException | TidemarkException e) {
                run.violation("TieredTopicsGoOn", fault + " in round " + round + ": " + e.getMessage());
            }
            run.count("injections of " + fault, 1);
        }
    }

    private static void awaitWrites(PacedWriter writer, int records) {
        long wanted = writer.totals().sent() + records;
        ProcessCluster.await(
                "writes during the fault", LIMIT, () -> writer.totals().acknowledged() >= wanted);
    }

    /** Waits until every replica has deleted all that is committed now, so that it can be read only from the store. */
    private static void awaitLocalDeletion(Admin admin) {
        Map<Integer, Long> ends = new HashMap<>();
        ProcessCluster.await("the local deletion of uploaded records", LIMIT, () -> {
            List<ReplicaDescription> replicas = replicas(admin);
            if (ends.isEmpty() && replicas.size() == 3 * PARTITIONS) {
                replicas.forEach(replica -> ends.merge(replica.getPartition(), replica.getHighWatermark(), Math::max));
            }
            return replicas.size() == 3 * PARTITIONS
                    && replicas.stream()
                            .allMatch(replica -> replica.getTier().getLocalStartOffset()
                                    > ends.getOrDefault(replica.getPartition(), 0L));
        });
    }

    /** Empty if a broker does not respond in time; the caller polls until its limit. */
    private static List<ReplicaDescription> replicas(Admin admin) {
        try {
            return admin.describeCluster().getBrokersList().stream()
                    .flatMap(broker -> admin.describeReplicas(broker, List.of(TOPIC)).getReplicasList().stream())
                    .toList();
        } catch (TidemarkException e) {
            return List.of();
        }
    }

    /** While the writer runs, only the records that were acknowledged before the read began must be there. */
    private static void read(Run run, ProcessCluster cluster, Ledger ledger) {
        int[] acknowledged = IntStream.range(0, ledger.sentCount())
                .filter(ledger::isAcknowledged)
                .toArray();
        DeliveryProof proof = new DeliveryProof(ledger);
        try (Consumer consumer = Consumer.create(cluster.config())) {
            DeliveryProof.Verdict verdict =
                    new ProofReader(consumer, consumer.partitionsFor(TOPIC), proof).readToEnd(LIMIT);
            long lost = IntStream.of(acknowledged)
                    .filter(number -> !proof.hasRead(number))
                    .count();
            if (lost + verdict.duplicates() + verdict.outOfOrder() + verdict.wrong() > 0) {
                run.violation("EveryOffsetIsReadable", lost + " records are lost; " + verdict);
            }
            run.count("records read", verdict.distinct());
        }
    }

    private static void verify(Run run, ProcessCluster cluster) {
        String launcher = run.home().resolve("tidemark").toString();
        try {
            Shell.run(
                    "bash",
                    launcher,
                    "tier",
                    "verify",
                    "--bootstrap-server",
                    cluster.plan(1).address());
        } catch (IOException e) {
            run.violation("TieredObjectsAreIntact", String.valueOf(e.getMessage()));
        }
    }
}
