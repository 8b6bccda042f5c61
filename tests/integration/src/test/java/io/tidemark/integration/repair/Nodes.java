// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.repair;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.engine.broker.ConfigException;
import io.tidemark.engine.broker.Node;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.engine.broker.NodeLayout;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.ratis.DirectoryFormat;
import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.v1.PartitionRecord;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Up to five nodes with HTTP listeners in this JVM. Nodes 1 to 3 vote. */
final class Nodes implements AutoCloseable {
    private static final int MAX = 5;

    private final List<Integer> ports = FreePorts.take(3 * MAX);
    private final Map<Integer, Node> running = new ConcurrentHashMap<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final Path directory;
    private final Map<String, String> settings;
    private final Admin admin;

    Nodes(Path directory, Map<String, String> settings) {
        this.directory = directory;
        this.settings = settings;
        this.admin = Admin.create(ClientConfig.of(bootstrap()));
    }

    static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .pollInterval(Duration.ofMillis(25))
                .atMost(Duration.ofSeconds(90))
                .ignoreExceptions()
                .until(condition);
    }

    /** Starts the nodes and waits until they have joined. */
    void start(int... ids) throws Exception {
        launch(ids);
        for (int id : ids) {
            await("node " + id + " joins", () -> passes(id, "/joined"));
        }
    }

    /** Starts the nodes, on new volumes unless they have one. */
    void launch(int... ids) throws Exception {
        for (int id : ids) {
            if (!Files.exists(volume(id))) {
                DirectoryFormat.format(volume(id), "repair", id);
            }
            running.put(id, Node.start(config(id), (reason, cause) -> faults.add(reason + ": " + cause)));
        }
    }

    private NodeConfig config(int id) throws ConfigException {
        Map<String, String> all = new HashMap<>(settings);
        List<VoterAddress> voters = IntStream.rangeClosed(1, 3)
                .mapToObj(voter -> NodeLayout.voter(voter, "127.0.0.1", port(voter, 2), port(voter, 0)))
                .toList();
        all.putAll(new NodeLayout(id, address(id, 0), volume(id), voters)
                .metricsListener(address(id, 1))
                .settings());
        all.put("num.shards", "1");
        return NodeConfig.load(null, Map.of(), all);
    }

    void kill(int... ids) {
        IntStream.of(ids).parallel().forEach(id -> requireNonNull(running.remove(id))
                .abandon());
    }

    /** Begins a graceful shutdown, as SIGTERM does. */
    CompletableFuture<Void> stop(int id) {
        Node node = requireNonNull(running.get(id));
        return CompletableFuture.runAsync(node::stop, task -> new Thread(task, "stop-" + id).start());
    }

    void loseVolume(int id) throws IOException {
        Files.move(volume(id), directory.resolve("lost-" + id));
    }

    /** Undoes {@link #loseVolume}. */
    void findVolume(int id) throws IOException {
        Files.move(volume(id), directory.resolve("interim-" + id));
        Files.move(directory.resolve("lost-" + id), volume(id));
    }

    /** Waits for a node to fail, and returns why. */
    String awaitFault() {
        await("a node fails", () -> !faults.isEmpty());
        return faults.remove(0);
    }

    boolean passes(int id, String probe) {
        return !page(id, probe).isEmpty();
    }

    /** The body of a page; empty unless its status is 200. */
    String page(int id, String path) {
        try (InputStream in =
                URI.create("http://" + address(id, 1) + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failed) {
            return "";
        }
    }

    int controller() {
        AtomicInteger id = new AtomicInteger();
        await("a controller", () -> {
            id.set(admin.describeCluster().getControllerId());
            return id.get() > 0;
        });
        return id.get();
    }

    Admin admin() {
        return admin;
    }

    /** Creates a topic and waits until each of these brokers has a replica of it. */
    void createTopic(String name, int partitions, int replicas, int... brokers) {
        admin.createTopic(name, partitions, replicas, Map.of("min.insync.replicas", replicas > 2 ? "2" : "1"));
        for (int id : brokers) {
            await("node " + id + " has " + name, () -> page(id, "/state").contains(name));
        }
    }

    List<PartitionRecord> partitions(String topic) {
        return admin.describeTopics(List.of(topic)).get(0).getPartitionsList();
    }

    void awaitInSync(String topic) {
        await(topic + " is in sync", () -> partitions(topic).stream()
                .allMatch(partition -> partition.getIsrCount() == partition.getReplicasCount()));
    }

    String bootstrap() {
        return address(1, 0) + "," + address(2, 0) + "," + address(3, 0);
    }

    private Path volume(int id) {
        return directory.resolve("node-" + id);
    }

    private String address(int id, int listener) {
        return "127.0.0.1:" + port(id, listener);
    }

    private int port(int id, int listener) {
        return ports.get(3 * (id - 1) + listener);
    }

    @Override
    public void close() {
        admin.close();
        running.values().parallelStream().forEach(Node::abandon);
        assertThat(faults).isEmpty();
    }
}
