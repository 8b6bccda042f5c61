// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.soak;

import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.process.LoopbackNetwork;
import io.tidemark.chaos.process.MetadataStreams;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.runner.Run;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.engine.runtime.coordinator.TransactionTopic;
import io.tidemark.metadata.command.MetadataCodec;
import io.tidemark.metadata.remote.RemoteMetadataClient;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Rounds of {@link Churn}, each with one restart and then a measurement. One node never restarts, because a restart hides a
 * leak in a process. The others take turns, and show the state that is loaded from disk.
 */
final class ChurnRun {
    private static final int STEADY = 1;
    private static final Duration ROUND = Duration.ofSeconds(30);
    private static final Duration LIMIT = Duration.ofMinutes(3);

    /** Shortens expiry times from days to a minute, so that a run reaches the steady state. */
    private static final Map<String, String> SETTINGS = Map.ofEntries(
            Map.entry("offsets.retention.minutes", "1"),
            // The abandoned groups of the lasting topic always have unread records.
            Map.entry("offsets.retention.keep.unread", "false"),
            Map.entry("producer.id.expiration.ms", "60000"),
            Map.entry("transactional.id.expiration.ms", "60000"),
            Map.entry("log.retention.check.interval.ms", "5000"),
            Map.entry("quorum.snapshot.interval.entries", "200"),
            Map.entry("offsets.topic.num.partitions", "3"),
            Map.entry("transaction.state.log.num.partitions", "3"),
            Map.entry("group.initial.rebalance.delay.ms", "0"),
            Map.entry("group.consumer.heartbeat.interval.ms", "500"),
            Map.entry("group.share.heartbeat.interval.ms", "500"),
            // A measurement pauses the node.
            Map.entry("broker.session.timeout.ms", "6000"),
            Map.entry("broker.stall.timeout.ms", "15000"),
            Map.entry("quorum.election.timeout.min.ms", "1500"),
            Map.entry("quorum.election.timeout.max.ms", "3000"));

    private static final Map<String, String> RETENTION = Map.of("segment.ms", "30000", "retention.ms", "60000");
    private static final Map<String, String> COMPACTION =
            Map.of("segment.ms", "30000", "delete.retention.ms", "30000", "min.cleanable.dirty.ratio", "0.01");

    private final Run run;
    private final ProcessCluster cluster;
    private final StepCounts steps = new StepCounts();
    private final Measurements measurements = new Measurements();

    private ChurnRun(Run run, ProcessCluster cluster) {
        this.run = run;
        this.cluster = cluster;
    }

    static void perform(Run run, Duration length) throws IOException {
        ClusterSetup setup = run.setup(3).with(Footprint.JVM_OPTIONS);
        for (Map.Entry<String, String> setting : SETTINGS.entrySet()) {
            setup = setup.withDefault(setting.getKey(), setting.getValue());
        }
        ChurnRun churn = new ChurnRun(run, run.start(setup, new LoopbackNetwork()));
        run.reportWith(unused -> churn.judge());
        churn.rounds(length);
    }

    private void rounds(Duration length) throws IOException {
        long endNanos = System.nanoTime() + length.toNanos();
        cluster.createTopic(Churn.LASTING, 3, RETENTION);
        cluster.createOffsetsTopic(Churn.LASTING, Map.of());
        cluster.awaitWhole(Churn.LASTING, LIMIT);
        try (Churn churn = new Churn(cluster, steps);
                RemoteMetadataClient metadata = MetadataStreams.follow(cluster)) {
            for (int round = 0; round == 0 || System.nanoTime() - endNanos < 0; round++) {
                int restarted = STEADY + 1 + round % 2;
                CompletableFuture<Void> work = churn.start(round, ROUND);
                restart(round, restarted, round % 4 >= 2);
                work.join();
                if (round == 0) {
                    ProcessCluster.await("short segments in the coordinators' topics", LIMIT, this::compactSooner);
                }
                settle(churn);
                measure(round, "the steady node", STEADY);
                measure(round, "the restarted node", restarted);
                long imageBytes = MetadataCodec.toProto(metadata.image()).getSerializedSize();
                measurements.add(round, "the cluster", Map.of(Gauge.IMAGE, imageBytes));
                Files.write(run.directory().resolve("samples.tsv"), measurements.table());
                run.count("rounds", 1);
            }
        }
    }

    /** Restarts the controller, so that every round has elections. A new term also closes a segment of the metadata log. */
    private void restart(int round, int nodeId, boolean kills) {
        cluster.changes().lead(nodeId);
        if (kills) {
            cluster.kill(List.of(nodeId));
        } else if (!cluster.stop(List.of(nodeId))) {
            run.unproven("node " + nodeId + " did not shut down gracefully in round " + round);
        }
        long startNanos = System.nanoTime();
        cluster.start(nodeId);
        ProcessCluster.await("node " + nodeId + " ready", LIMIT, () -> cluster.isReady(nodeId));
        Map<Gauge, Long> times = new EnumMap<>(Gauge.class);
        times.put(
                Gauge.START_TIME,
                Duration.ofNanos(System.nanoTime() - startNanos).toMillis());
        times.put(
                Gauge.START_CPU,
                ProcessHandle.of(cluster.pid(nodeId))
                        .flatMap(process -> process.info().totalCpuDuration())
                        .orElseThrow()
                        .toMillis());
        measurements.add(round, kills ? "a start after a kill" : "a start after a shutdown", times);
    }

    private boolean compactSooner() {
        try (Admin admin = Admin.create(cluster.config())) {
            admin.alterConfigs(OffsetsTopic.NAME, COMPACTION, List.of());
            admin.alterConfigs(TransactionTopic.NAME, COMPACTION, List.of());
            return true;
        } catch (TidemarkException e) {
            return false; // The caller tries again until its limit.
        }
    }

    /** Brings the cluster into the same state for every measurement. */
    private void settle(Churn churn) {
        cluster.changes().lead(STEADY);
        ProcessCluster.await("the round's topics and group configs removed", LIMIT, churn::sweep);
        cluster.awaitWhole(Churn.LASTING, LIMIT);
    }

    private void measure(int round, String subject, int nodeId) throws IOException {
        Footprint footprint = Footprint.of(cluster.plan(nodeId), cluster.pid(nodeId));
        measurements.add(round, subject, footprint.gauges());
        measurements.addObjects(round, subject, footprint.objects());
        Files.writeString(cluster.plan(nodeId).directory().resolve("memory-" + round + ".txt"), footprint.report());
    }

    private void judge() throws IOException {
        steps.successes().forEach(run::count);
        steps.shortfalls().forEach(run::unproven);
        run.fact("last failures", steps.lastFailures());
        measurements.verdicts().forEach((series, verdict) -> {
            System.out.println(series + ": " + verdict.evidence());
            switch (verdict.outcome()) {
                case GROWS -> run.violation("ResourcesLevelOff", series + ": " + verdict.evidence());
                case UNDECIDED -> run.unproven(series + ": too short to tell");
                case LEVEL -> run.count("level series", 1);
            }
        });
        measurements.suspects().forEach(System.out::println);
    }
}
