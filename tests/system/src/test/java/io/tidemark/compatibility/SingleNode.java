// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.cli.InProcess;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** One node on a given data directory, on free ports. Closing it kills it. */
final class SingleNode implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(2);

    private final List<Integer> ports = FreePorts.take(4);
    private final HttpClient http = HttpClient.newHttpClient();
    private final Path directory;
    private final Map<String, String> login;
    private final NodeHost.Running node;

    SingleNode(NodeHost host, Path directory, List<String> settings) throws IOException {
        this(host, directory, settings, Map.of());
    }

    /**
     * Starts on {@code directory/data}, which is formatted if it does not exist, and waits for readiness.
     *
     * @param settings added to the configuration; they include {@code cluster.id}
     * @param login the client settings of every command and client
     */
    SingleNode(NodeHost host, Path directory, List<String> settings, Map<String, String> login) throws IOException {
        this.directory = directory;
        this.login = login;
        Path config = Files.write(
                directory.resolve("node.properties"),
                List.of(
                        "node.id=1",
                        String.join("\n", settings),
                        "broker.rack=a",
                        "log.dirs=" + directory.resolve("data"),
                        "listeners=" + address(0),
                        "metrics.listener=" + address(1),
                        "kafka.listener=" + kafkaAddress(),
                        "group.initial.rebalance.delay.ms=0",
                        "controller.quorum.voters=1@" + address(2) + ":" + ports.get(0),
                        "offsets.topic.num.partitions=1",
                        "transaction.state.log.num.partitions=1",
                        "offsets.retention.minutes=" + Integer.MAX_VALUE,
                        "log.retention.check.interval.ms=1000"));
        if (!Files.exists(directory.resolve("data"))) {
            run("format --config " + config);
        }
        node = host.start(config);
        ProcessCluster.await("the node is ready", LIMIT, () -> {
            node.assertAlive();
            return get("/ready").isPresent();
        });
    }

    private String address(int port) {
        return "127.0.0.1:" + ports.get(port);
    }

    static String freeAddress() {
        return "127.0.0.1:" + FreePorts.take(1).get(0);
    }

    String address() {
        return address(0);
    }

    String kafkaAddress() {
        return address(3);
    }

    ClientConfig config() {
        ClientConfig config = ClientConfig.of(address(0));
        for (var setting : login.entrySet()) {
            config = config.with(setting.getKey(), setting.getValue());
        }
        return config;
    }

    /** The body of a page, if its status is 200. */
    Optional<String> get(String route) {
        return get(address(1), route);
    }

    Optional<String> get(String address, String route) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + route))
                .timeout(LIMIT)
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> Optional.of(response.body()).filter(body -> response.statusCode() == 200))
                .exceptionally(unreachable -> Optional.empty())
                .join();
    }

    /** Runs a command, in which {@code DIR} stands for the node's directory, and returns its output. */
    String run(String command) {
        InProcess result = InProcess.run(words(command));
        assertThat(result.exitCode()).as("%s: %s", command, result.err()).isIn(0, 3);
        return result.out();
    }

    /** Starts a command in its own process, which the caller ends. */
    Process spawn(NodeHost.Distribution distribution, String command) throws IOException {
        return distribution.launch(words(command), directory.resolve("command.log"));
    }

    private List<String> words(String command) {
        boolean offline =
                command.matches("(format|log|cert|config print|cluster new-id|backup (list|verify|prune|repair)).*");
        StringBuilder server = new StringBuilder(" --bootstrap-server " + address(0));
        login.forEach((key, value) -> server.append(" --client-config " + key + "=" + value));
        return Stream.of((command + (offline ? "" : server)).split(" "))
                .map(word -> word.replace("DIR", directory.toString()))
                .toList();
    }

    void stopGracefully() {
        node.stopGracefully();
    }

    @Override
    public void close() {
        node.kill();
    }
}
