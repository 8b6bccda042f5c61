// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.benchmarks.load.LoadProducer;
import io.tidemark.benchmarks.load.MirrorPair;
import io.tidemark.benchmarks.load.ProducerSettings;
import io.tidemark.benchmarks.load.Waiting;
import io.tidemark.cli.terminal.PropertiesText;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.engine.broker.NodeLayout;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.ratis.DirectoryFormat;
import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Two Tidemark servers with a mirror link. */
public final class TidemarkMirrorPair implements MirrorPair {
    private static final int SOURCE = 0;
    private static final int TARGET = 1;
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private final SystemOptions options;
    private final NodeProcesses processes;
    private final List<Integer> ports = FreePorts.take(6);
    private final DelayProxy proxy = new DelayProxy(ports.get(0));
    private final Admin source = Admin.create(client(SOURCE));
    private final Admin target = Admin.create(client(TARGET));
    private final Consumer sourceOffsets = Consumer.create(client(SOURCE));
    private final Consumer targetOffsets = Consumer.create(client(TARGET));

    /** A pair that does not run yet. */
    public TidemarkMirrorPair(SystemOptions options) throws IOException {
        this.options = options;
        this.processes = new NodeProcesses(Files.createTempDirectory(options.workDirectory(), "tidemark-"));
    }

    @Override
    public void start() throws IOException, InterruptedException {
        startNode(SOURCE, proxy.address());
        startNode(TARGET, address(TARGET, 0));
        for (Admin admin : List.of(source, target)) {
            Waiting.until("a ready broker", LIMIT, () -> admin.describeCluster().getBrokersList().stream()
                    .anyMatch(broker -> !broker.getFenced()));
        }
        mirror(TOPIC.name(), TOPIC.partitionCount());
        Profiler.start(options.profileDirectory(), "tidemark", processes());
    }

    private void startNode(int side, String advertised) throws IOException {
        Path data = processes.directory(side).resolve("data");
        DirectoryFormat.format(data, "side-" + side, 1);
        VoterAddress voter = NodeLayout.voter(1, "127.0.0.1", ports.get(3 * side + 1), ports.get(3 * side));
        Map<String, String> settings = new NodeLayout(1, address(side, 0), data, List.of(voter))
                .clusterId("side-" + side)
                .metricsListener(address(side, 2))
                .settings();
        settings.put("advertised.listeners", advertised);
        Path config =
                Files.writeString(processes.directory(side).resolve("node.properties"), PropertiesText.of(settings));
        processes.startTidemark(side, TidemarkHome.installed(), config, options.tidemarkJvmOptions());
    }

    private void mirror(String topic, int partitions) throws InterruptedException {
        source.createTopic(topic, partitions, 1, Map.of());
        target.mirrors()
                .create(MirrorSpec.newBuilder()
                        .setName(topic)
                        .addTopics(topic)
                        .setSource(proxy.address())
                        .setReplicationFactor(1)
                        .build());
        awaitAll(topic, status -> status.getRecoveryPointMs() >= 0);
    }

    private void awaitAll(String link, Predicate<MirrorPartitionStatus> condition) throws InterruptedException {
        Waiting.until("mirror " + link, LIMIT, () -> {
            List<MirrorPartitionStatus> all = target.mirrors().describe(link).getPartitionsList();
            return !all.isEmpty() && all.stream().allMatch(condition);
        });
    }

    @Override
    public LoadProducer producer(ProducerSettings settings) {
        return new TidemarkProducer(Producer.create(producerConfig(settings)));
    }

    private ClientConfig producerConfig(ProducerSettings settings) {
        Map<String, String> values = new TreeMap<>(settings.values());
        values.putAll(client(SOURCE).values());
        return new ClientConfig(values);
    }

    @Override
    public void setPaused(boolean paused) {
        target.mirrors()
                .alter(AlterMirrorRequest.newBuilder()
                        .setName(TOPIC.name())
                        .setPaused(paused)
                        .build());
    }

    @Override
    public void setRoundTrip(Duration roundTrip) {
        proxy.setRoundTrip(roundTrip);
    }

    @Override
    public List<Long> sourceEnds() {
        return ends(sourceOffsets);
    }

    @Override
    public List<Long> targetEnds() {
        return ends(targetOffsets);
    }

    private static List<Long> ends(Consumer consumer) {
        return List.copyOf(new TreeMap<>(consumer.endOffsets(IntStream.range(0, TOPIC.partitionCount())
                        .mapToObj(number -> new TopicPartition(TOPIC.name(), number))
                        .toList()))
                .values());
    }

    @Override
    public List<ProcessHandle> processes() {
        processes.requireAlive();
        return processes.alive();
    }

    @Override
    public OptionalLong reportedRecoveryPointMs() {
        return target.mirrors().describe(TOPIC.name()).getPartitionsList().stream()
                .mapToLong(status -> status.getRecoveryPointMs() < 0 ? Long.MAX_VALUE : status.getRecoveryPointMs())
                .max();
    }

    @Override
    public Optional<Duration> failOver(int partitions) throws InterruptedException {
        String topic = "wide";
        mirror(topic, partitions);
        writeToEach(SOURCE, topic, partitions);
        awaitAll(topic, status -> status.getEndOffset() == 1);
        killSource();
        long startNanos = System.nanoTime();
        target.mirrors().failover(topic);
        writeToEach(TARGET, topic, partitions);
        return Optional.of(Duration.ofNanos(System.nanoTime() - startNanos));
    }

    /** Kills the source, and waits until it has exited. */
    private void killSource() {
        ProcessHandle lost = processes.node(SOURCE);
        lost.destroyForcibly();
        lost.onExit().join();
    }

    private void writeToEach(int side, String topic, int partitions) {
        try (Producer producer = Producer.create(client(side))) {
            IntStream.range(0, partitions)
                    .mapToObj(number -> producer.send(new ProducerRecord(
                            topic, OptionalInt.of(number), OptionalLong.empty(), null, new byte[1], List.of())))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private ClientConfig client(int side) {
        return ClientConfig.of(address(side, 0));
    }

    private String address(int side, int kind) {
        return "127.0.0.1:" + ports.get(3 * side + kind);
    }

    @Override
    public void close() {
        sourceOffsets.close();
        targetOffsets.close();
        source.close();
        target.close();
        processes.close();
        proxy.close();
    }
}
