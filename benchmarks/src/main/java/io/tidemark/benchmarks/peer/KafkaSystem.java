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
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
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
    private final List<Machine> machines;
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
            List<Machine> machines)
            throws IOException {
        this.name = name;
        this.machines = machines;
        this.ports = FreePorts.take(machines.size() * 2);
        this.options = options;
        this.timeouts = timeouts;
        this.libraries = libraries;
        this.processes = processes;
        this.encryption = Encryption.of(name.endsWith("-tls"), processes.directory(), machines.size());
        this.store = SlowStore.create(options.setup(), processes.directory());
    }

    static KafkaSystem open(String name, SystemOptions options, KafkaTimeouts timeouts, List<Machine> machines)
            throws IOException, InterruptedException {
        KafkaLibraries libraries = KafkaLibraries.fetchBroker(options.setup().kafka());
        Path directory = Files.createTempDirectory(options.workDirectory(), name + "-");
        KafkaSystem system =
                new KafkaSystem(name, options, timeouts, libraries, new NodeProcesses(directory, machines), machines);
        Map<String, String> tiering = system.store.isEmpty()
                ? Map.of()
                : system.store
                        .get()
                        .kafkaSettings(
                                libraries.fetchTestFixtures(
                                        options.setup().kafka().version()),
                                directory);
        String clusterId = Uuid.randomUuid().toString();
        for (int nodeId = 1; nodeId <= machines.size(); nodeId++) {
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
        for (int nodeId = 1; nodeId <= machines.size(); nodeId++) {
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
        configs.put("min.insync.replicas", machines.size() == 1 ? "1" : TopicSpec.MIN_IN_SYNC);
        configs.put("max.message.bytes", String.valueOf(TopicSpec.MAX_BATCH_BYTES));
        NewTopic wanted = placed(topic).configs(configs);
        Waiting.until("topic " + topic.name(), limit, () -> {
            processes.requireAlive();
            return isCreated(wanted);
        });
        Waiting.until("a whole topic " + topic.name(), limit, () -> isWhole(topic));
    }

    /** Kafka has no primary rack, so an assignment makes the first rack's brokers lead in turn. */
    private NewTopic placed(TopicSpec topic) {
        List<Integer> brokers = Machine.brokers(machines);
        String primary = machines.get(0).rack();
        if (primary.isEmpty()) {
            return new NewTopic(topic.name(), topic.partitionCount(), (short) brokers.size());
        }
        int leaders = (int)
                machines.stream().filter(each -> each.rack().equals(primary)).count();
        Map<Integer, List<Integer>> assignment = new TreeMap<>();
        for (int partition = 0; partition < topic.partitionCount(); partition++) {
            List<Integer> replicas = new ArrayList<>(brokers);
            Collections.swap(replicas, 0, partition % leaders);
            assignment.put(partition, replicas);
        }
        return new NewTopic(topic.name(), assignment);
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
        return open(name, options.withHeap(heap).withoutQuickDeletion(), timeouts, machines);
    }

    @Override
    public LogSystem singleNode() throws IOException, InterruptedException {
        return open(name, options, timeouts, Machine.local(1));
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
        return Machine.brokers(machines).stream().map(this::clientAddress).collect(Collectors.joining(","));
    }

    private String clientAddress(int nodeId) {
        return machines.get(nodeId - 1).host() + ":" + ports.get((nodeId - 1) * 2);
    }

    private String controllerAddress(int nodeId) {
        return machines.get(nodeId - 1).host() + ":" + ports.get((nodeId - 1) * 2 + 1);
    }

    private String properties(int nodeId, Map<String, String> tiering) throws IOException {
        Map<String, String> values = new TreeMap<>(timeouts.broker());
        String listener = (encryption.isEnabled() ? "SSL" : "PLAINTEXT") + "://" + clientAddress(nodeId);
        String controller = "CONTROLLER://" + controllerAddress(nodeId);
        Machine machine = machines.get(nodeId - 1);
        if (machine.isBroker()) {
            values.put("process.roles", machine.isVoter() ? "broker,controller" : "broker");
            values.put("listeners", machine.isVoter() ? listener + "," + controller : listener);
            values.put("advertised.listeners", listener);
        } else {
            values.put("process.roles", "controller");
            values.put("listeners", controller);
        }
        if (!machine.rack().isEmpty()) {
            values.put("broker.rack", machine.rack());
        }
        values.put("node.id", String.valueOf(nodeId));
        values.put(
                "controller.quorum.voters",
                Machine.voters(machines).stream()
                        .map(each -> each + "@" + controllerAddress(each))
                        .collect(Collectors.joining(",")));
        values.put("controller.listener.names", "CONTROLLER");
        values.put("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT");
        values.put("log.dirs", processes.directory(nodeId).resolve("data").toString());
        values.put(
                "offsets.topic.replication.factor",
                String.valueOf(Machine.brokers(machines).size()));
        values.put(
                "transaction.state.log.replication.factor",
                String.valueOf(Machine.brokers(machines).size()));
        values.put("auto.create.topics.enable", "false");
        values.putAll(encryption.kafkaBroker(nodeId));
        values.putAll(tiering);
        if (name.endsWith("-flushed")) {
            // The default of flush.messages, so it covers the offsets and transaction topics too.
            values.put("log.flush.interval.messages", "1");
        }
        values.putAll(options.setup().kafka().settings());
        StringBuilder text = new StringBuilder();
        values.forEach(
                (key, value) -> text.append(key).append('=').append(value).append('\n'));
        return text.toString();
    }
}
