// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.benchmarks.load.LoadProducer;
import io.tidemark.benchmarks.load.MirrorPair;
import io.tidemark.benchmarks.load.ProducerSettings;
import io.tidemark.benchmarks.load.Waiting;
import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Two Kafka brokers with a dedicated MirrorMaker 2, tuned for throughput and for a long round trip. */
public final class MirrorMakerPair implements MirrorPair {
    private static final int SOURCE = 0;
    private static final int TARGET = 1;
    private static final int MIRROR = 2;
    private static final Duration LIMIT = Duration.ofMinutes(3);

    /** The long timeouts let the worker sit out a pause without a rebalance. */
    private static final String SETTINGS = """
            clusters=A,B
            A->B.enabled=true
            A->B.topics=load
            replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
            emit.heartbeats.enabled=false
            sync.topic.acls.enabled=false
            sync.group.offsets.enabled=true
            offset.lag.max=10000
            replication.factor=1
            checkpoints.topic.replication.factor=1
            heartbeats.topic.replication.factor=1
            offset-syncs.topic.replication.factor=1
            offset.storage.replication.factor=1
            status.storage.replication.factor=1
            config.storage.replication.factor=1
            B.offset.storage.partitions=1
            B.status.storage.partitions=1
            B.session.timeout.ms=300000
            B.rebalance.timeout.ms=300000
            B.request.timeout.ms=310000
            A.consumer.max.poll.records=5000
            A.consumer.max.partition.fetch.bytes=8388608
            A.consumer.receive.buffer.bytes=-1
            B.producer.batch.size=262144
            B.producer.linger.ms=10
            B.producer.buffer.memory=67108864
            B.producer.max.request.size=4194304
            B.producer.send.buffer.bytes=-1
            B.producer.enable.idempotence=true
            B.producer.max.in.flight.requests.per.connection=5
            """;

    private final SystemOptions options;
    private final Map<String, String> overrides;
    private final KafkaLibraries libraries;
    private final NodeProcesses processes;
    private final List<Integer> ports = FreePorts.take(4);
    private final DelayProxy proxy = new DelayProxy(ports.get(0));
    private final List<Admin> admins = new ArrayList<>();

    /** A pair that does not run yet, with further MirrorMaker properties. */
    public MirrorMakerPair(SystemOptions options, Map<String, String> overrides)
            throws IOException, InterruptedException {
        this.options = options;
        this.overrides = overrides;
        this.libraries = KafkaLibraries.fetch(options.workDirectory());
        this.processes = new NodeProcesses(Files.createTempDirectory(options.workDirectory(), "mirrormaker-"));
    }

    @Override
    public void start() throws IOException, InterruptedException {
        startBroker(SOURCE, proxy.address());
        startBroker(TARGET, address(TARGET, 0));
        for (Admin admin : admins) {
            Waiting.until(
                    "a ready broker", LIMIT, () -> !join(admin.describeCluster().nodes())
                            .isEmpty());
            join(admin.createTopics(List.of(new NewTopic(TOPIC.name(), TOPIC.partitionCount(), (short) 1)))
                    .all());
        }
        List<String> lines = new ArrayList<>(List.of(
                SETTINGS,
                "A.bootstrap.servers=" + proxy.address(),
                "B.bootstrap.servers=" + address(TARGET, 0),
                "tasks.max=" + Runtime.getRuntime().availableProcessors()));
        overrides.forEach((key, value) -> lines.add(key + "=" + value));
        Path config = Files.write(processes.directory(MIRROR).resolve("mm2.properties"), lines);
        processes.start(
                MIRROR,
                java(options.jvmOptions(), "org.apache.kafka.connect.mirror.MirrorMaker", config.toString()),
                Map.of());
        try (LoadProducer producer = producer(ProducerSettings.KAFKA_DEFAULT)) {
            IntStream.range(0, TOPIC.partitionCount())
                    .forEach(number -> producer.send(TOPIC.name(), number, new byte[1], failure -> {}));
            producer.flush();
        }
        Waiting.until(
                "a running MirrorMaker",
                LIMIT,
                () -> !processes().isEmpty() && !targetEnds().contains(0L));
    }

    private void startBroker(int side, String advertised) throws IOException, InterruptedException {
        Path home = processes.directory(side);
        String config = Files.write(
                        home.resolve("server.properties"),
                        List.of(
                                "process.roles=broker,controller",
                                "node.id=1",
                                "controller.quorum.voters=1@" + address(side, 1),
                                "listeners=PLAINTEXT://" + address(side, 0) + ",CONTROLLER://" + address(side, 1),
                                "advertised.listeners=PLAINTEXT://" + advertised,
                                "controller.listener.names=CONTROLLER",
                                "log.dirs=" + home.resolve("data"),
                                "offsets.topic.replication.factor=1",
                                "offsets.topic.num.partitions=1",
                                "group.initial.rebalance.delay.ms=0",
                                "socket.send.buffer.bytes=-1",
                                "socket.receive.buffer.bytes=-1"))
                .toString();
        NodeProcesses.run(
                java(
                        List.of("-XX:TieredStopAtLevel=1"),
                        "kafka.tools.StorageTool",
                        "format",
                        "-t",
                        Uuid.randomUuid().toString(),
                        "-c",
                        config),
                home.resolve("format.log"));
        processes.start(side, java(options.jvmOptions(), "kafka.Kafka", config), Map.of());
        admins.add(Admin.create(Map.of("bootstrap.servers", address(side, 0))));
    }

    private List<String> java(List<String> jvmOptions, String... arguments) {
        List<String> words = libraries.java(jvmOptions);
        words.addAll(List.of(arguments));
        return words;
    }

    @Override
    public LoadProducer producer(ProducerSettings settings) {
        Map<String, Object> config = new TreeMap<>(settings.values());
        config.put("bootstrap.servers", address(SOURCE, 0));
        return new KafkaLoadProducer(config);
    }

    /** A dedicated MirrorMaker has no pause command. */
    @Override
    public void setPaused(boolean paused) throws IOException, InterruptedException {
        NodeProcesses.run(
                List.of(
                        "bash",
                        "-c",
                        "kill -" + (paused ? "STOP " : "CONT ")
                                + processes.node(MIRROR).pid()),
                processes.directory().resolve("signal.log"));
    }

    @Override
    public void setRoundTrip(Duration roundTrip) {
        proxy.setRoundTrip(roundTrip);
    }

    @Override
    public List<Long> sourceEnds() {
        return ends(SOURCE);
    }

    @Override
    public List<Long> targetEnds() {
        return ends(TARGET);
    }

    private List<Long> ends(int side) {
        Map<TopicPartition, OffsetSpec> wanted = new LinkedHashMap<>();
        IntStream.range(0, TOPIC.partitionCount())
                .forEach(number -> wanted.put(new TopicPartition(TOPIC.name(), number), OffsetSpec.latest()));
        var result = admins.get(side).listOffsets(wanted);
        return wanted.keySet().stream()
                .map(partition -> join(result.partitionResult(partition)).offset())
                .toList();
    }

    private static <T> T join(KafkaFuture<T> result) {
        return result.toCompletionStage().toCompletableFuture().join();
    }

    @Override
    public List<ProcessHandle> processes() {
        processes.requireAlive();
        return processes.alive();
    }

    private String address(int side, int kind) {
        return "127.0.0.1:" + ports.get(2 * side + kind);
    }

    @Override
    public void close() {
        admins.forEach(admin -> admin.close(Duration.ZERO));
        // MirrorMaker's graceful shutdown waits for brokers that are stopping too.
        processes.alive().forEach(ProcessHandle::destroyForcibly);
        processes.close();
        proxy.close();
    }
}
