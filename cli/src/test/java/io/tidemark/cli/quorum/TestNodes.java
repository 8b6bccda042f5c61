// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.cli.Polling;
import io.tidemark.cli.terminal.PropertiesText;
import io.tidemark.engine.broker.Node;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.engine.broker.NodeLayout;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.ratis.DirectoryFormat;
import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Nodes in this JVM: 1 to 3 are brokers and voters, 4 is only a broker. Commands go through node 4. */
final class TestNodes implements AutoCloseable {
    private final Path root;
    private final List<Integer> ports = FreePorts.take(7);
    private final Map<Integer, Node> running = new TreeMap<>();
    private final Queue<String> fatal = new ConcurrentLinkedQueue<>();
    private final Map<Integer, Path> disks = new TreeMap<>();
    private final Map<String, String> settings;

    TestNodes(Path root) {
        this(root, Map.of());
    }

    /** With more settings for every node. */
    TestNodes(Path root, Map<String, String> settings) {
        this.root = root;
        this.settings = settings;
    }

    /** Gives each node a new, empty data directory. */
    void format(int... ids) throws IOException {
        List<VoterAddress> voters = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> NodeLayout.voter(id, "127.0.0.1", ports.get(id + 3), ports.get(id - 1)))
                .toList();
        for (int id : ids) {
            disks.put(id, Files.createTempDirectory(root, "data"));
            DirectoryFormat.format(disk(id), "test", id);
            Files.writeString(
                    config(id), PropertiesText.of(new NodeLayout(id, address(id), disk(id), voters).settings()));
        }
    }

    void start(int... ids) throws Exception {
        for (int id : ids) {
            running.put(
                    id,
                    Node.start(NodeConfig.load(config(id), Map.of(), settings), (reason, cause) -> fatal.add(reason)));
        }
    }

    void kill(int... ids) {
        for (int id : ids) {
            Objects.requireNonNull(running.remove(id)).abandon();
        }
    }

    Path disk(int id) {
        return Objects.requireNonNull(disks.get(id));
    }

    Path config(int id) {
        return root.resolve(id + ".properties");
    }

    String address(int id) {
        return "127.0.0.1:" + ports.get(id - 1);
    }

    CommandRun run(String command) {
        return execute((command + " --bootstrap-server " + address(4)).split(" "));
    }

    CommandRun runOnTerminal(String command) {
        return CommandRun.watched(new NetworkClients(), (command + " --bootstrap-server " + address(4)).split(" "));
    }

    CommandRun recover(int id, String... flags) {
        return execute(Stream.concat(
                        Stream.of("quorum", "recover", "--config", config(id).toString()), Stream.of(flags))
                .toArray(String[]::new));
    }

    /** Repeats a command until it exits with 0. */
    CommandRun await(String command) {
        AtomicReference<CommandRun> last = new AtomicReference<>();
        Polling.await()
                .alias(command)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> {
                    CommandRun run = run(command);
                    last.set(run);
                    assertThat(run.exitCode()).as("%s%s", run.out(), run.err()).isZero();
                });
        return Objects.requireNonNull(last.get());
    }

    /** Repeats a command until it prints the text. */
    void awaitOutput(String command, String text) {
        Polling.await()
                .alias(command)
                .pollInterval(Duration.ofMillis(100))
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(run(command).out()).contains(text));
    }

    String notReady(int id) {
        return Objects.requireNonNull(running.get(id)).notReady();
    }

    ServingStatus grpcHealth(int id) {
        ManagedChannel channel = Grpc.newChannelBuilder(address(id), InsecureChannelCredentials.create())
                .build();
        try {
            return HealthGrpc.newBlockingStub(channel)
                    .check(HealthCheckRequest.getDefaultInstance())
                    .getStatus();
        } finally {
            channel.shutdownNow();
        }
    }

    private static CommandRun execute(String... words) {
        return CommandRun.of(new NetworkClients(), words);
    }

    @Override
    public void close() {
        running.values().forEach(Node::abandon);
        assertThat(fatal).isEmpty();
    }
}
