// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import io.tidemark.cli.backup.BackupText;
import io.tidemark.cli.cluster.LocalCluster;
import io.tidemark.cli.cluster.LocalNode;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.verify.DeliveryProof;
import io.tidemark.cli.verify.Ledger;
import io.tidemark.cli.verify.PacedWriter;
import io.tidemark.cli.verify.ProofReader;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.v1.ElectionKind;
import io.tidemark.v1.ReplicaDescription;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;

/** {@code demo --scenario tier}: a topic far larger than its nodes keep on disk outlives one of them, which is replaced at once. */
final class TierDemo {
    private static final int RECORDS = 24_000;
    private static final int RECORD_BYTES = 8_192;
    private static final int IN_FLIGHT_MAX = 500;
    private static final long LOCAL_RETENTION_BYTES = 1 << 20;
    /** The demo proves nothing unless a node holds at most this part of the topic. */
    private static final int LOCAL_SHARE = 8;

    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final DemoPlan plan;
    private final Session session;
    private final Narrator narrator;
    private final DemoCluster cluster;
    private final LocalCluster nodes;
    private final ClientConfig config;
    private final Ledger ledger = new Ledger(RECORDS);

    /** {@code localBytes} is the most that any node held of the topic, and {@code copiedBytes} what the new node held. */
    record Report(
            boolean proven,
            long writtenBytes,
            long localBytes,
            long remoteBytes,
            int lostNode,
            long rejoinMs,
            long copiedBytes,
            DeliveryProof.Verdict withoutNode,
            DeliveryProof.Verdict afterReplacement) {}

    TierDemo(DemoPlan plan, Session session, Narrator narrator, DemoCluster cluster) {
        this.plan = plan;
        this.session = session;
        this.narrator = narrator;
        this.cluster = cluster;
        this.nodes = cluster.nodes();
        this.config = ClientConfig.of(nodes.layout().bootstrap());
    }

    /** Returns the exit code. */
    int run() throws IOException {
        Path store = cluster.directory().resolve("tier");
        narrator.tell("start", DemoPlan.NODE_COUNT + " nodes with remote.log.storage.url=" + store);
        nodes.configure(Map.of(
                "remote.log.storage.url", store.toString(),
                "log.retention.check.interval.ms", "200",
                "quorum.auto.replace", "true"));
        nodes.startAll();
        nodes.awaitReady();
        Report report;
        try (Admin admin = session.clients().admin(config)) {
            admin.createTopic(
                    DemoPlan.TOPIC,
                    DemoPlan.PARTITION_COUNT,
                    DemoPlan.REPLICATION_FACTOR,
                    Map.of(
                            "remote.storage.enable", "true",
                            "local.retention.bytes", String.valueOf(LOCAL_RETENTION_BYTES),
                            "segment.bytes", String.valueOf(LOCAL_RETENTION_BYTES)));
            narrator.tell(
                    "topic",
                    DemoPlan.TOPIC + " with remote.storage.enable=true and local.retention.bytes="
                            + LOCAL_RETENTION_BYTES);
            report = loseNode(admin, write());
        }
        if (plan.keepsFiles()) {
            narrator.tell("kept", cluster.directory().toString());
        }
        return narrator.conclude(
                report,
                report.proven(),
                "every record was read at its offset, although no node held more than "
                        + BackupText.size(report.localBytes()) + " of "
                        + BackupText.size(report.writtenBytes()) + ".",
                "records are missing or wrong, or the new node copied more than the tail.");
    }

    /** Returns the size of the values. */
    private long write() throws IOException {
        long bytes = (long) RECORDS * RECORD_BYTES;
        narrator.tell("write", BackupText.size(bytes) + " from " + plan.input());
        try (InputFile input = new InputFile(plan.input());
                Producer producer = session.clients().producer(config)) {
            PacedWriter writer = new PacedWriter(producer, 0, ledger.recording(number -> record((int) number, input)))
                    .withWindow(IN_FLIGHT_MAX);
            writer.send(RECORDS);
            writer.requireAllAcknowledged();
        } catch (IllegalStateException e) {
            throw CommandException.failed("a write failed: " + e.getMessage());
        }
        return bytes;
    }

    private static ProducerRecord record(int number, InputFile input) throws IOException {
        ByteBuffer value = ByteBuffer.allocate(RECORD_BYTES);
        while (value.hasRemaining()) {
            byte[] line = input.next();
            value.put(line, 0, Math.min(line.length, value.remaining() - 1)).put((byte) '\n');
        }
        return new ProducerRecord(
                DemoPlan.TOPIC,
                OptionalInt.of(number % DemoPlan.PARTITION_COUNT),
                OptionalLong.empty(),
                DemoPlan.key(number).getBytes(StandardCharsets.UTF_8),
                value.array(),
                List.of());
    }

    private Report loseNode(Admin admin, long writtenBytes) throws IOException {
        DemoTopic topic = new DemoTopic(admin);
        DemoSteps.await(
                "the nodes to delete what they uploaded", () -> mostLocalBytes(admin) < writtenBytes / LOCAL_SHARE);
        long localBytes = mostLocalBytes(admin);
        int nodeId = topic.describe().getPartitions(0).getLeader();
        long remoteBytes = sum(
                admin,
                nodeId,
                replica -> replica.getTier().getRow().getContent().getSizeBytes());
        narrator.tell(
                "sizes",
                BackupText.size(remoteBytes) + " in the store, at most " + BackupText.size(localBytes) + " on a node");

        LocalNode node = nodes.layout().node(nodeId);
        nodes.replaceDisk(node);
        narrator.tell("kill -9", "node " + nodeId + ", and its disk is erased");
        DemoSteps.await("new leaders", () -> topic.describe().getPartitionsList().stream()
                .allMatch(each -> each.getLeader() >= 0 && !each.getIsrList().contains(nodeId)));
        DeliveryProof.Verdict withoutNode = read("from the other two nodes");

        long startNanos = System.nanoTime();
        nodes.start(node);
        DemoSteps.await("all replicas to be in sync", () -> DemoTopic.isWhole(topic.describe()));
        long rejoinNanos = System.nanoTime() - startNanos;
        long copiedBytes = sum(admin, nodeId, ReplicaDescription::getSizeBytes);
        narrator.tell(
                "replace",
                "node " + nodeId + " started empty, copied " + BackupText.size(copiedBytes) + " and was in sync after "
                        + DemoRun.seconds(rejoinNanos));
        DemoSteps.await("node " + nodeId + " to lead again", () -> leadsAgain(admin, topic, nodeId));
        DeliveryProof.Verdict after = read("with node " + nodeId + " as a leader");
        return new Report(
                withoutNode.isProven() && after.isProven() && copiedBytes < writtenBytes / LOCAL_SHARE,
                writtenBytes,
                localBytes,
                remoteBytes,
                nodeId,
                rejoinNanos / 1_000_000,
                copiedBytes,
                withoutNode,
                after);
    }

    private static boolean leadsAgain(Admin admin, DemoTopic topic, int nodeId) {
        admin.electLeaders(ElectionKind.ELECTION_KIND_PREFERRED, DemoPlan.TOPIC, List.of());
        return !DemoTopic.partitionsLedBy(topic.describe(), nodeId).isEmpty();
    }

    private DeliveryProof.Verdict read(String source) {
        long startNanos = System.nanoTime();
        try (Consumer consumer = session.clients().consumer(config)) {
            DeliveryProof.Verdict verdict = new ProofReader(
                            consumer, consumer.partitionsFor(DemoPlan.TOPIC), new DeliveryProof(ledger))
                    .readToEnd(LIMIT);
            narrator.tell(
                    "read",
                    String.format(
                            Locale.ROOT,
                            "%,d records from offset 0 %s in %s: %d lost, %d duplicated, %d wrong",
                            verdict.distinct(),
                            source,
                            DemoRun.seconds(System.nanoTime() - startNanos),
                            verdict.lost(),
                            verdict.duplicates(),
                            verdict.wrong() + verdict.outOfOrder()));
            narrator.detail(verdict.examples());
            return verdict;
        }
    }

    private long mostLocalBytes(Admin admin) {
        return nodes.layout().nodes().stream()
                .mapToLong(node -> sum(admin, node.nodeId(), ReplicaDescription::getSizeBytes))
                .max()
                .orElseThrow();
    }

    private static long sum(Admin admin, int nodeId, ToLongFunction<ReplicaDescription> figure) {
        return admin.describeCluster().getBrokersList().stream()
                .filter(broker -> broker.getBrokerId() == nodeId)
                .flatMap(broker -> admin.describeReplicas(broker, List.of(DemoPlan.TOPIC)).getReplicasList().stream())
                .mapToLong(figure)
                .sum();
    }
}
