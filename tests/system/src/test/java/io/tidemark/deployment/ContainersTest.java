// SPDX-License-Identifier: Apache-2.0
package io.tidemark.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The image, the Compose files and the Testcontainers module, under Podman. Published ports pass through its NAT. */
@Tag("full")
class ContainersTest {
    private static final String NODE = "--env TIDEMARK_NODE_ID=1 --env TIDEMARK_CLUSTER_ID=first"
            + " --env TIDEMARK_FORMAT_IF_EMPTY=true --env TIDEMARK_ADVERTISED_LISTENERS=localhost:9092"
            + " --env TIDEMARK_CONTROLLER_QUORUM_VOTERS=1@localhost:9093:9092 --memory 1g"
            + " --env TIDEMARK_INSECURE=true --volume data:/var/lib/tidemark";

    private static @Nullable Sandbox shared;
    private final Sandbox sandbox = Objects.requireNonNull(shared);

    @BeforeAll
    static void startPodman(@TempDir Path directory) throws IOException, InterruptedException {
        shared = Sandbox.forContainers("containers", directory);
        shared.run("bash \"$SCRIPTS/podman.sh\"");
    }

    @AfterEach
    void removeContainers(TestInfo test) {
        sandbox.run("""
                for name in $(podman ps --all --format '{{.Names}}'); do podman logs $name > /var/log/%s-$name.log 2>&1; done
                podman rm --all --force --time 0
                podman volume rm --all
                """.formatted(test.getTestMethod().orElseThrow().getName()));
    }

    @AfterAll
    static void stopPodman() throws IOException {
        if (shared != null) {
            shared.close();
        }
    }

    @Test
    void theImageIsTheDockerfilesAndStaysUnder200Megabytes() throws Exception {
        List<String> instructions = sandbox.run(
                        "podman history --no-trunc --format '{{.CreatedBy}}' localhost/tidemark")
                .lines()
                .toList();

        assertThat(Files.readAllLines(Tools.ROOT.resolve("packaging/Dockerfile")))
                .filteredOn(line -> line.matches("(USER|WORKDIR|EXPOSE|VOLUME|ENTRYPOINT|CMD) .*"))
                .hasSize(6)
                .allSatisfy(line -> assertThat(instructions).anyMatch(built -> built.contains(line)));
        assertThat(Files.size(Tools.image())).isLessThan(200_000_000);
    }

    /** With -Xshare:on, a JVM refuses to start if the archive does not match. */
    @Test
    void theClassArchivesApplyOnAnotherFileSystem() {
        String loaded = sandbox.run("podman run --rm --env 'TIDEMARK_JVM_OPTIONS=-Xshare:on -Xlog:class+load'"
                + " localhost/tidemark server --help | grep 'io.tidemark.cli.Main '");

        assertThat(loaded).contains("shared objects file");
    }

    /** Unlike Podman, Docker adds no tmpfs to a read-only root, and mounts one noexec if asked to. */
    @ParameterizedTest
    @ValueSource(strings = {"--user 12345:54321", "--tmpfs /tmp:noexec"})
    void aNodeStartsFromVariablesOnAReadOnlyRootAndAcceptsEveryCodec(String options) throws IOException {
        // Podman would otherwise give the volume to the container's user.
        sandbox.run("podman run --rm --user 0 --volume data:/var/lib/tidemark localhost/tidemark --version");
        sandbox.run("podman run --detach --name node --read-only --read-only-tmpfs=false --cap-drop ALL"
                + " --publish 127.0.0.1:9092:9092 " + NODE + " " + options + " localhost/tidemark");
        awaitJoined("node");

        String consume = "";
        for (String codec : List.of("lz4", "snappy", "zstd")) {
            Workload client = new Workload(sandbox, "java", "kafka localhost:9092", 1, "compression.type=" + codec);
            client.verify();
            consume = "podman exec node tidemark consume --max 1 " + client.topic;
        }
        if (options.contains("noexec")) {
            assertThat(sandbox.refused(consume)).contains("a writable directory that is not mounted noexec");
        } else {
            assertThat(sandbox.run(consume)).isEqualTo("0");
            assertThat(sandbox.run("podman exec node cat /proc/1/maps")).contains("netty_transport_native_epoll");
        }
        sandbox.run("podman stop --time 60 node; test -f volumes/data/_data/clean-shutdown");
    }

    @Test
    void aVolumeOfAnotherClusterOrNodeIsRefusedAndUnchanged() {
        String run = "podman run --rm " + NODE;
        String checksum = "find volumes/data -type f ! -name .lock -exec cksum {} + | sort";
        sandbox.run(run + " localhost/tidemark format --config /etc/tidemark/node.properties");
        String before = sandbox.run(checksum);

        assertThat(sandbox.refused(run + " --env TIDEMARK_CLUSTER_ID=second localhost/tidemark"))
                .contains("belongs to node 1 of cluster first");
        assertThat(sandbox.refused(run + " --env TIDEMARK_NODE_ID=2"
                        + " --env TIDEMARK_CONTROLLER_QUORUM_VOTERS=2@localhost:9093:9092 localhost/tidemark"))
                .contains("belongs to node 1 of cluster first");
        assertThat(sandbox.run(checksum)).isNotEmpty().isEqualTo(before);
    }

    @Test
    void theManualsOneLineServesAKafkaClient() throws IOException {
        sandbox.start(Manual.example("containers.md", "dev --bind").replace("docker ", "podman "));

        assertThat(new Workload(sandbox, "kafka localhost:9092", 1).verify()).containsExactly("localhost:9092");
    }

    @Test
    void oneComposedNodeKeepsItsRecordsWhenItIsRecreated() throws IOException {
        compose("one-node", "up --detach");
        awaitJoined("tidemark-one-tidemark-1");
        Workload outside = new Workload(sandbox, "kafka localhost:9092", 1);
        Workload inside = inside("tidemark-one", "grpc tidemark:19092", 1);

        compose("one-node", "up --detach --force-recreate");

        outside.survived("the recreation");
        assertThat(outside.verify()).containsExactly("localhost:9092");
        assertThat(inside.verify()).containsExactly("tidemark:19092");
    }

    @Test
    void clientsInsideAndBehindNatSurviveAFailoverAndSeeOnlyTheirOwnAddresses() throws IOException {
        List<String> outer = List.of("localhost:9092", "localhost:9192", "localhost:9292");
        List<String> inner = List.of("node1:19092", "node2:19092", "node3:19092");
        compose("three-nodes", "up --detach");
        List.of(1, 2, 3).forEach(id -> awaitJoined("tidemark-three-node" + id + "-1"));
        List<Workload> outside = new ArrayList<>();
        List<Workload> inside = new ArrayList<>();
        for (String protocol : List.of("kafka ", "grpc ")) {
            outside.add(new Workload(sandbox, protocol + String.join(",", outer), 3));
            inside.add(inside("tidemark-three", protocol + String.join(",", inner), 3));
        }

        sandbox.run("podman kill tidemark-three-node1-1");
        outside.forEach(client -> client.survived("a failover behind NAT"));
        inside.forEach(client -> client.survived("a failover inside"));
        compose("three-nodes", "start node1");
        awaitJoined("tidemark-three-node1-1");

        for (Workload client : outside) {
            assertThat(client.verify()).containsExactlyInAnyOrderElementsOf(outer);
        }
        for (Workload client : inside) {
            assertThat(client.verify()).containsExactlyInAnyOrderElementsOf(inner);
        }
    }

    @Test
    void testcontainersServesTheTestAndOtherContainers() {
        // Ryuk and the startup checks would pull images. On a machine that is a container, Testcontainers would guess
        // another host.
        String output = sandbox.run("""
                export TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_CHECKS_DISABLE=true TESTCONTAINERS_HOST_OVERRIDE=localhost
                module=$ROOT/testcontainers/target
                java -Duser.home="$HOME" -cp "$TEST_CLASS_PATH:$module/classes:$module/dependency/*" "$SCRIPTS/WithTestcontainers.java"
                """);

        assertThat(output).contains("published on: 127.0.0.1", "partitions: 4", "another container read: hello");
    }

    private void compose(String file, String arguments) {
        sandbox.run("TIDEMARK_JVM_OPTIONS=-XX:TieredStopAtLevel=1 docker-compose --file \"$ROOT/packaging/compose/"
                + file + ".yaml\" " + arguments);
    }

    /** Without systemd, Podman runs a health check only on request. */
    private void awaitJoined(String container) {
        sandbox.await(
                container.equals("node")
                        ? "podman exec node bash /opt/tidemark/packaging/probe /joined"
                        : "podman healthcheck run " + container);
    }

    /** A client in a container of a Compose project's network, which sees the test's class path. */
    private Workload inside(String project, String client, int replicas) {
        String java =
                "podman run --rm --user 0 --network " + project + "_default --volume \"$PWD:$PWD\" --workdir \"$PWD\""
                        + " $(tr : '\\n' <<< \"$TEST_CLASS_PATH\" | sort -u | while read -r entry; do"
                        + " [ ! -e \"$entry\" ] || echo \"--volume $entry:$entry:ro\"; done)"
                        + " --entrypoint java localhost/tidemark -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx256m";
        return new Workload(sandbox, java, client, replicas, "");
    }
}
