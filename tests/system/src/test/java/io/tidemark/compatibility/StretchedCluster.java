// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.cli.InProcess;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Two brokers in each of two sites and a voter in each of three, on free ports. Closing it kills the nodes. */
final class StretchedCluster implements AutoCloseable {
    static final List<String> ARCHIVED = List.of("1/data", "2/data", "3/data", "4/data", "5/data", "repository");

    private static final List<String> RACKS = List.of("east", "east", "west", "west", "third");
    private static final List<Integer> VOTERS = List.of(1, 3, 5);

    private final List<Integer> ports = FreePorts.take(2 * RACKS.size());
    private final List<NodeHost.Running> nodes = new ArrayList<>();
    private final Path directory;

    /** Starts on the data in {@code directory}, or formats it, and waits until every replica is in sync. */
    StretchedCluster(NodeHost host, Path directory) throws IOException {
        this.directory = directory;
        try {
            for (int id = 1; id <= RACKS.size(); id++) {
                nodes.add(host.start(configure(id)));
            }
            awaitHealth();
        } catch (IOException | RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    private Path configure(int id) throws IOException {
        Path home = Files.createDirectories(directory.resolve(Integer.toString(id)));
        String voters = VOTERS.stream()
                .map(voter -> voter + "@127.0.0.1:" + ports.get(2 * voter - 1) + ":" + port(voter))
                .collect(Collectors.joining(","));
        return Files.write(
                home.resolve("node.properties"),
                List.of(
                        "node.id=" + id,
                        "cluster.id=stretched",
                        "format.if.empty=true",
                        "process.roles=" + (id == 5 ? "quorum" : VOTERS.contains(id) ? "broker,quorum" : "broker"),
                        "broker.rack=" + RACKS.get(id - 1),
                        "log.dirs=" + home.resolve("data"),
                        "listeners=127.0.0.1:" + port(id),
                        "metrics.listener=",
                        "controller.quorum.voters=" + voters,
                        // One voter keeps its whole log, and the others take snapshots.
                        "quorum.snapshot.interval.entries=" + (id == 1 ? 20_000 : 100),
                        "offsets.topic.num.partitions=1",
                        "offsets.retention.minutes=" + Integer.MAX_VALUE));
    }

    private int port(int id) {
        return ports.get(2 * id - 2);
    }

    void awaitHealth() {
        ProcessCluster.await("the cluster is healthy", SingleNode.LIMIT, () -> {
            nodes.forEach(NodeHost.Running::assertAlive);
            return attempt("cluster health").exitCode() == 0
                    && attempt("broker list")
                                    .out()
                                    .lines()
                                    .filter(line -> line.matches(".* (east|west) .*"))
                                    .count()
                            == 4;
        });
    }

    ClientConfig config() {
        return ClientConfig.of("127.0.0.1:" + port(1));
    }

    /** Runs a command, in which {@code DIR} stands for the cluster's directory, and returns its output. */
    String run(String command) {
        InProcess result = attempt(command);
        assertThat(result.exitCode()).as("%s: %s", command, result.err()).isIn(0, 3);
        return result.out();
    }

    private InProcess attempt(String command) {
        return InProcess.run(Stream.of((command + " --bootstrap-server 127.0.0.1:" + port(1)).split(" "))
                .map(word -> word.replace("DIR", directory.toString()))
                .toList());
    }

    void stopGracefully(int id) {
        nodes.get(id - 1).stopGracefully();
    }

    @Override
    public void close() {
        nodes.forEach(NodeHost.Running::kill);
    }
}
