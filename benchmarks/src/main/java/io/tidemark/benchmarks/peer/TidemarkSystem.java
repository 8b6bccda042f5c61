// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.benchmarks.load.LoadConsumer;
import io.tidemark.benchmarks.load.LoadProducer;
import io.tidemark.benchmarks.load.LogSystem;
import io.tidemark.benchmarks.load.ProducerSettings;
import io.tidemark.benchmarks.load.RunTimes;
import io.tidemark.benchmarks.load.TopicSpec;
import io.tidemark.benchmarks.load.Waiting;
import io.tidemark.cli.terminal.PropertiesText;
import io.tidemark.cli.terminal.TemporaryDirectory;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.engine.broker.NodeLayout;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.ratis.DirectoryFormat;
import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tidemark as its distribution runs it: {@code tidemark server} with the options of a server. */
public final class TidemarkSystem implements LogSystem {

    private static final int PORTS_PER_NODE = 4;
    private static final int KAFKA_PORT = 3;
    private static final String ADMIN_TIMEOUT_MS = "2000";

    private final String name;
    private final Path home;
    private final List<Machine> machines;
    private final SystemOptions options;
    private final NodeProcesses processes;
    private final boolean kafkaClients;
    private final Encryption encryption;
    private final List<Integer> ports;
    private final String clusterId;
    private final Optional<SlowStore> store;
    private @Nullable Admin admin;
    private @Nullable TidemarkSystem withOwnClients;

    private TidemarkSystem(
            String name,
            Path home,
            SystemOptions options,
            NodeProcesses processes,
            List<Machine> machines,
            Optional<SlowStore> store)
            throws IOException {
        this.name = name;
        this.machines = machines;
        this.ports = FreePorts.take(machines.size() * PORTS_PER_NODE);
        this.encryption = Encryption.of(name.endsWith("-tls"), processes.directory(), machines.size());
        this.kafkaClients = name.startsWith("tidemark-kafka");
        this.store = store;
        this.home = store.isEmpty() ? home : SlowStore.tidemarkHome(home, processes.directory());
        this.options = options;
        this.processes = processes;
        this.clusterId = UUID.randomUUID().toString();
    }

    /** The same nodes under the Java client. */
    private TidemarkSystem(TidemarkSystem cluster) {
        this.name = cluster.name.replace("tidemark-kafka", "tidemark");
        this.kafkaClients = false;
        this.machines = cluster.machines;
        this.ports = cluster.ports;
        this.encryption = cluster.encryption;
        this.store = cluster.store;
        this.home = cluster.home;
        this.options = cluster.options;
        this.processes = cluster.processes;
        this.clusterId = cluster.clusterId;
    }

    /**
     * Formats three nodes without starting them.
     *
     * @param kafkaClients whether the load comes from the same clients as Kafka's, through the Kafka listener
     */
    public static TidemarkSystem open(SystemOptions options, boolean kafkaClients) throws IOException {
        return open(kafkaClients ? "tidemark-kafka" : "tidemark", options, Machine.local(TopicSpec.REPLICATION_FACTOR));
    }

    /** The same with the nodes and commands of the last release. */
    public static TidemarkSystem openRelease(SystemOptions options) throws IOException {
        Systems.requireRelease(options.setup());
        return open("tidemark-release", options, Machine.local(TopicSpec.REPLICATION_FACTOR));
    }

    static TidemarkSystem open(String name, SystemOptions options, List<Machine> machines) throws IOException {
        return open(name, options, machines, Optional.empty());
    }

    private static TidemarkSystem open(
            String name, SystemOptions options, List<Machine> machines, Optional<SlowStore> shared) throws IOException {
        Path home = Systems.isRelease(name) ? options.setup().releaseHome().toAbsolutePath() : TidemarkHome.find();
        Path directory = Files.createTempDirectory(Files.createDirectories(options.workDirectory()), name + "-");
        TidemarkSystem system = new TidemarkSystem(
                name,
                options.setup().hasClassArchive() ? TidemarkHome.installed(home) : home,
                options,
                new NodeProcesses(directory, machines),
                machines,
                shared.isPresent() || Systems.isRelease(name) ? shared : SlowStore.create(options.setup(), directory));
        for (int nodeId = 1; nodeId <= machines.size(); nodeId++) {
            Files.writeString(system.configFile(nodeId), system.properties(nodeId));
            system.replaceDisk(nodeId);
        }
        return system;
    }

    /** Gives a stopped node an empty, formatted data directory. */
    public void replaceDisk(int nodeId) throws IOException {
        Path data = processes.directory(nodeId).resolve("data");
        TemporaryDirectory.delete(data);
        DirectoryFormat.format(data, clusterId, nodeId);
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
            processes.startTidemark(nodeId, home, configFile(nodeId), options.tidemarkJvmOptions());
        }
    }

    @Override
    public void createTopic(TopicSpec topic, Duration limit) throws InterruptedException {
        Map<String, String> configs = new TreeMap<>(topic.configs());
        configs.put("min.insync.replicas", machines.size() == 1 ? "1" : TopicSpec.MIN_IN_SYNC);
        configs.put("max.message.bytes", String.valueOf(TopicSpec.MAX_BATCH_BYTES));
        configs.put("durability", name.contains("-replicated") ? "replicated" : "flushed");
        Waiting.until("topic " + topic.name(), limit, () -> {
            processes.requireAlive();
            return isCreated(topic, configs);
        });
        Waiting.until("a whole topic " + topic.name(), limit, () -> isWhole(topic));
    }

    private boolean isCreated(TopicSpec topic, Map<String, String> configs) {
        try {
            admin().createTopic(
                            topic.name(),
                            topic.partitionCount(),
                            (short) Machine.brokers(machines).size(),
                            configs);
            return true;
        } catch (TidemarkException e) {
            // An earlier attempt may have succeeded although its response was lost.
            if (admin().listTopics().stream().anyMatch(each -> each.getName().equals(topic.name()))) {
                return true;
            }
            throw e;
        }
    }

    private boolean isWhole(TopicSpec topic) {
        List<TopicDescription> found = admin().describeTopics(List.of(topic.name()));
        return found.size() == 1
                && found.get(0).getPartitionsCount() == topic.partitionCount()
                && found.get(0).getPartitionsList().stream()
                        .allMatch(each -> each.getLeader() >= 0 && each.getIsrCount() == each.getReplicasCount());
    }

    @Override
    public void deleteTopic(String topic) throws InterruptedException {
        Waiting.until("the end of topic " + topic, RunTimes.LIMIT, () -> isDeleted(topic));
    }

    private boolean isDeleted(String topic) {
        if (admin().listTopics().stream().anyMatch(each -> each.getName().equals(topic))) {
            admin().deleteTopic(topic);
        }
        return true;
    }

    @Override
    public LoadProducer producer(ProducerSettings settings) {
        if (kafkaClients) {
            return new KafkaLoadProducer(kafkaConfig(settings.kafkaValues()));
        }
        ClientConfig config = clientConfig();
        for (Map.Entry<String, String> each : settings.values().entrySet()) {
            config = config.with(each.getKey(), each.getValue());
        }
        return new TidemarkProducer(Producer.create(config));
    }

    @Override
    public LoadConsumer consumer(TopicSpec topic, StartAt startAt) {
        if (kafkaClients) {
            return new KafkaLoadConsumer(kafkaConfig(Map.of()), topic, startAt);
        }
        return new TidemarkConsumer(Consumer.create(clientConfig()), topic, startAt);
    }

    @Override
    public LogSystem withOwnClients() {
        if (withOwnClients == null) {
            withOwnClients = new TidemarkSystem(this);
        }
        return withOwnClients;
    }

    @Override
    public ProcessHandle leaderOf(String topic, int partition) {
        for (PartitionRecord each :
                admin().describeTopics(List.of(topic)).get(0).getPartitionsList()) {
            if (each.getPartition() == partition) {
                return processes.node(each.getLeader());
            }
        }
        throw new IllegalStateException("topic " + topic + " has no partition " + partition);
    }

    @Override
    public ProcessHandle node(int nodeId) {
        return processes.node(nodeId);
    }

    @Override
    public Map<String, Object> kafkaClientConfig() {
        return kafkaConfig(Map.of());
    }

    @Override
    public List<String> commandLine(List<String> arguments) {
        List<String> words = new ArrayList<>(List.of("bash", launcher().toString()));
        words.addAll(arguments);
        words.addAll(List.of("--bootstrap-server", bootstrap()));
        return words;
    }

    @Override
    public Path store() {
        return store.orElseThrow().directory();
    }

    @Override
    public LogSystem sibling(String heap) throws IOException {
        return open(name, options.withHeap(heap), machines, store);
    }

    @Override
    public LogSystem singleNode() throws IOException {
        return open(name, options, Machine.local(1));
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
        closeAdmins();
        processes.close();
    }

    private void closeAdmins() {
        if (admin != null) {
            admin.close();
        }
        if (withOwnClients != null) {
            withOwnClients.closeAdmins();
        }
    }

    private Admin admin() {
        if (admin == null) {
            admin = Admin.create(clientConfig().with("default.api.timeout.ms", ADMIN_TIMEOUT_MS));
        }
        return admin;
    }

    private ClientConfig clientConfig() {
        Map<String, String> config = new TreeMap<>(encryption.tidemarkClient());
        config.put("bootstrap.servers", bootstrap());
        return new ClientConfig(config);
    }

    private Map<String, Object> kafkaConfig(Map<String, String> more) {
        Map<String, Object> config = new TreeMap<>(more);
        config.putAll(encryption.kafkaClient());
        config.put("bootstrap.servers", addresses(KAFKA_PORT));
        return config;
    }

    /** The {@code tidemark} script. */
    public Path launcher() {
        return home.resolve("tidemark");
    }

    /** The addresses for Tidemark clients. */
    public String bootstrap() {
        return addresses(0);
    }

    private String addresses(int kind) {
        return Machine.brokers(machines).stream()
                .map(nodeId -> address(nodeId, kind))
                .collect(Collectors.joining(","));
    }

    /** The address of one node for Tidemark clients. */
    public String address(int nodeId) {
        return address(nodeId, 0);
    }

    private String address(int nodeId, int kind) {
        return machines.get(nodeId - 1).host() + ":" + port(nodeId, kind);
    }

    private int port(int nodeId, int kind) {
        return ports.get((nodeId - 1) * PORTS_PER_NODE + kind);
    }

    private Path configFile(int nodeId) throws IOException {
        return processes.directory(nodeId).resolve("node.properties");
    }

    private String properties(int nodeId) throws IOException {
        List<VoterAddress> voters = Machine.voters(machines).stream()
                .map(each -> NodeLayout.voter(each, machines.get(each - 1).host(), port(each, 1), port(each, 0)))
                .toList();
        Path data = processes.directory(nodeId).resolve("data");
        Map<String, String> settings = new NodeLayout(nodeId, address(nodeId, 0), data, voters)
                .clusterId(clusterId)
                .metricsListener(address(nodeId, 2))
                .settings();
        settings.put("delete.grace.ms", "0");
        Machine machine = machines.get(nodeId - 1);
        if (!machine.rack().isEmpty()) {
            settings.put("broker.rack", machine.rack());
        }
        if (!machine.isBroker()) {
            settings.put("process.roles", "quorum");
        } else if (kafkaClients) {
            settings.put("kafka.listener", address(nodeId, KAFKA_PORT));
        }
        store.ifPresent(slow -> settings.put("remote.log.storage.url", slow.tidemarkUrl()));
        settings.putAll(encryption.tidemarkNode(nodeId));
        if (!Systems.isRelease(name)) {
            if (!machine.host().startsWith("127.")) {
                settings.put("insecure", "true");
            }
            settings.putAll(options.setup().tidemarkSettings());
        }
        return PropertiesText.of(settings);
    }
}
