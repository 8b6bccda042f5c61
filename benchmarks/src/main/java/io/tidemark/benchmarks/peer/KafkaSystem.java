// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.benchmarks.load.LoadConsumer;
import io.tidemark.benchmarks.load.LoadProducer;
import io.tidemark.benchmarks.load.LogSystem;
import io.tidemark.benchmarks.load.ProducerSettings;
import io.tidemark.benchmarks.load.RunTimes;
import io.tidemark.benchmarks.load.TopicSpec;
import io.tidemark.benchmarks.load.Waiting;
import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TopicExistsException;
import org.jspecify.annotations.Nullable;

/** Apache Kafka: combined brokers and controllers with the defaults of its own start script. */
final class KafkaSystem implements LogSystem {

    private static final String ADMIN_TIMEOUT_MS = "5000";
    private static final String SERVER_PROPERTIES = "server.properties";

    private final String name;
    private final int nodeCount;
    private final SystemOptions options;
    private final KafkaTimeouts timeouts;
    private final KafkaLibraries libraries;
    private final NodeProcesses processes;
    private final Encryption encryption;
    private final List<Integer> ports;
    private final Optional<SlowStore> store;
    private @Nullable Admin admin;

    private KafkaSystem(
            String name,
            SystemOptions options,
            KafkaTimeouts timeouts,
            KafkaLibraries libraries,
            NodeProcesses processes,
            int nodeCount)
            throws IOException {
        this.name = name;
        this.nodeCount = nodeCount;
        this.ports = FreePorts.take(nodeCount * 2);
        this.options = options;
        this.timeouts = timeouts;
        this.libraries = libraries;
        this.processes = processes;
        this.encryption = Encryption.of(name.endsWith("-tls"), processes.directory(), nodeCount);
        this.store = SlowStore.create(options.setup(), processes.directory());
    }

    static KafkaSystem open(String name, SystemOptions options, KafkaTimeouts timeouts, int nodeCount)
            throws IOException, InterruptedException {
        KafkaLibraries libraries = KafkaLibraries.fetchBroker(options.setup().kafka());
        Path directory = Files.createTempDirectory(options.workDirectory(), name + "-");
        KafkaSystem system =
                new KafkaSystem(name, options, timeouts, libraries, new NodeProcesses(directory), nodeCount);
        Map<String, String> tiering = system.store.isEmpty()
                ? Map.of()
                : system.store
                        .get()
                        .kafkaSettings(
                                libraries.fetchTestFixtures(
                                        options.setup().kafka().version()),
                                directory);
        String clusterId = Uuid.randomUuid().toString();
        for (int nodeId = 1; nodeId <= nodeCount; nodeId++) {
            Path file = system.processes.directory(nodeId).resolve(SERVER_PROPERTIES);
            Files.writeString(file, system.properties(nodeId, tiering));
            List<String> format = new ArrayList<>(libraries.java(List.of("-XX:TieredStopAtLevel=1")));
            format.addAll(List.of("kafka.tools.StorageTool", "format", "-t", clusterId, "-c", file.toString()));
            NodeProcesses.run(format, system.processes.directory(nodeId).resolve("format.log"));
        }
        return system;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void start() throws IOException {
        for (int nodeId = 1; nodeId <= nodeCount; nodeId++) {
            if (processes.isRunning(nodeId)) {
                continue;
            }
            List<String> words = new ArrayList<>(libraries.java(options.kafkaJvmOptions()));
            words.add(processes.temporaryFiles(nodeId));
            words.add("kafka.Kafka");
            words.add(processes.directory(nodeId).resolve(SERVER_PROPERTIES).toString());
            processes.start(nodeId, words, Map.of());
        }
    }

    @Override
    public void createTopic(TopicSpec topic, Duration limit) throws InterruptedException {
        Map<String, String> configs = new TreeMap<>(topic.configs());
        configs.put("min.insync.replicas", nodeCount == 1 ? "1" : TopicSpec.MIN_IN_SYNC);
        configs.put("max.message.bytes", String.valueOf(TopicSpec.MAX_BATCH_BYTES));
        if (topic.isFlushed()) {
            configs.put("flush.messages", "1");
        }
        NewTopic wanted = new NewTopic(topic.name(), topic.partitionCount(), (short) nodeCount).configs(configs);
        Waiting.until("topic " + topic.name(), limit, () -> {
            processes.requireAlive();
            return isCreated(wanted);
        });
        Waiting.until("a whole topic " + topic.name(), limit, () -> isWhole(topic));
    }

    private boolean isCreated(NewTopic wanted) throws InterruptedException, ExecutionException {
        try {
            admin().createTopics(List.of(wanted)).all().get();
            return true;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TopicExistsException) {
                return true;
            }
            throw e;
        }
    }

    private boolean isWhole(TopicSpec topic) throws InterruptedException, ExecutionException {
        TopicDescription found = describe(topic.name());
        return found.partitions().size() == topic.partitionCount()
                && found.partitions().stream()
                        .allMatch(each -> each.leader() != null
                                && !each.leader().isEmpty()
                                && each.isr().size() == each.replicas().size());
    }

    private TopicDescription describe(String topic) throws InterruptedException, ExecutionException {
        TopicDescription found =
                admin().describeTopics(List.of(topic)).allTopicNames().get().get(topic);
        if (found == null) {
            throw new IllegalStateException("topic " + topic + " is not described");
        }
        return found;
    }

    @Override
    public void deleteTopic(String topic) throws InterruptedException {
        Waiting.until("the end of topic " + topic, RunTimes.LIMIT, () -> isDeleted(topic));
    }

    private boolean isDeleted(String topic) throws InterruptedException, ExecutionException {
        if (admin().listTopics().names().get().contains(topic)) {
            admin().deleteTopics(List.of(topic)).all().get();
        }
        return true;
    }

    @Override
    public LoadProducer producer(ProducerSettings settings) {
        return new KafkaLoadProducer(clientConfig(settings.kafkaValues()));
    }

    @Override
    public LoadConsumer consumer(TopicSpec topic, StartAt startAt) {
        return new KafkaLoadConsumer(clientConfig(Map.of()), topic, startAt);
    }

    private Map<String, Object> clientConfig(Map<String, String> more) {
        Map<String, Object> config = new TreeMap<>(timeouts.client());
        config.putAll(more);
        config.putAll(encryption.kafkaClient());
        config.put("bootstrap.servers", bootstrap());
        return config;
    }

    @Override
    public ProcessHandle leaderOf(String topic, int partition) throws InterruptedException {
        try {
            return processes.node(
                    describe(topic).partitions().get(partition).leader().id());
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot describe topic " + topic, e);
        }
    }

    @Override
    public ProcessHandle node(int nodeId) {
        return processes.node(nodeId);
    }

    @Override
    public Map<String, Object> kafkaClientConfig() {
        return clientConfig(Map.of());
    }

    @Override
    public Path store() {
        return store.orElseThrow().directory();
    }

    @Override
    public LogSystem sibling(String heap) throws IOException, InterruptedException {
        return open(name, options.withHeap(heap).withoutQuickDeletion(), timeouts, nodeCount);
    }

    @Override
    public LogSystem singleNode() throws IOException, InterruptedException {
        return open(name, options, timeouts, 1);
    }

    @Override
    public Path directory() {
        return processes.directory();
    }

    @Override
    public List<ProcessHandle> nodes() {
        return processes.alive();
    }

    @Override
    public void startProfile() throws IOException, InterruptedException {
        Profiler.start(options.profileDirectory(), name(), nodes());
    }

    @Override
    public void close() {
        if (admin != null) {
            admin.close(Duration.ofSeconds(1));
        }
        processes.close();
    }

    private Admin admin() {
        if (admin == null) {
            Map<String, Object> config = new TreeMap<>();
            config.putAll(encryption.kafkaClient());
            config.put("bootstrap.servers", bootstrap());
            config.put("request.timeout.ms", ADMIN_TIMEOUT_MS);
            config.put("default.api.timeout.ms", ADMIN_TIMEOUT_MS);
            config.put("reconnect.backoff.max.ms", "100");
            admin = Admin.create(config);
        }
        return admin;
    }

    private String bootstrap() {
        return IntStream.rangeClosed(1, nodeCount)
                .mapToObj(nodeId -> "127.0.0.1:" + clientPort(nodeId))
                .collect(Collectors.joining(","));
    }

    private int clientPort(int nodeId) {
        return ports.get((nodeId - 1) * 2);
    }

    private int controllerPort(int nodeId) {
        return ports.get((nodeId - 1) * 2 + 1);
    }

    private String properties(int nodeId, Map<String, String> tiering) throws IOException {
        Map<String, String> values = new TreeMap<>(timeouts.broker());
        String listener = (encryption.isEnabled() ? "SSL" : "PLAINTEXT") + "://127.0.0.1:" + clientPort(nodeId);
        values.put("process.roles", "broker,controller");
        values.put("node.id", String.valueOf(nodeId));
        values.put(
                "controller.quorum.voters",
                IntStream.rangeClosed(1, nodeCount)
                        .mapToObj(each -> each + "@127.0.0.1:" + controllerPort(each))
                        .collect(Collectors.joining(",")));
        values.put("listeners", listener + ",CONTROLLER://127.0.0.1:" + controllerPort(nodeId));
        values.put("advertised.listeners", listener);
        values.put("controller.listener.names", "CONTROLLER");
        values.put("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT");
        values.put("log.dirs", processes.directory(nodeId).resolve("data").toString());
        values.put("offsets.topic.replication.factor", String.valueOf(nodeCount));
        values.put("transaction.state.log.replication.factor", String.valueOf(nodeCount));
        values.put("auto.create.topics.enable", "false");
        values.putAll(encryption.kafkaBroker(nodeId));
        values.putAll(tiering);
        values.putAll(options.setup().kafka().settings());
        StringBuilder text = new StringBuilder();
        values.forEach(
                (key, value) -> text.append(key).append('=').append(value).append('\n'));
        return text.toString();
    }
}
