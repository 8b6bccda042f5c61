// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.cli.CommandRun;
import io.tidemark.cli.FakeCluster;
import io.tidemark.cli.terminal.ClusterDirectory;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Json;
import io.tidemark.text.TextFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterLayoutTest {
    private final Path directory;

    ClusterLayoutTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private ClusterLayout create() throws IOException {
        ClusterLayout layout = ClusterLayout.plan(directory, "the-cluster", PortPlan.of(3, 9092, new Random(1)));
        layout.create(new NodeSettings(Map.of()));
        return layout;
    }

    @Test
    void writesWhatItReads() throws IOException {
        ClusterLayout layout = create();

        assertThat(ClusterLayout.read(directory)).isEqualTo(layout);
        assertThat(layout.bootstrap()).isEqualTo("127.0.0.1:9092,127.0.0.1:9093,127.0.0.1:9094");
        assertThat(ClusterDirectory.bootstrapOf(directory)).isEqualTo(layout.bootstrap());
    }

    @Test
    void aStartClosesANodesDirectoryThatIsOpenToOthers() throws IOException {
        LocalNode node = create().node(1);
        Files.setPosixFilePermissions(node.directory(), PosixFilePermissions.fromString("rwxr-xr-x"));

        ClusterLayout.read(directory).closeToOthers();

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(node.directory())))
                .isEqualTo("rwx------");
    }

    @Test
    void otherUsersCannotEnterANodesDirectory() throws IOException {
        assertThat(PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(create().node(1).directory())))
                .isEqualTo("rwx------");
    }

    @Test
    void twoSitesHaveAVoterEachAndAThirdThatServesNoClients() throws IOException {
        ClusterLayout layout = ClusterLayout.plan(directory, "the-cluster", PortPlan.of(5, 9092, new Random(1)))
                .acrossTwoSites();

        layout.create(new NodeSettings(Map.of()));

        assertThat(ClusterLayout.read(directory)).isEqualTo(layout);
        assertThat(layout.site("west")).extracting(LocalNode::nodeId).containsExactly(3, 4);
        assertThat(layout.bootstrap()).contains(":9095").doesNotContain(":9096");
        assertThat(Files.readAllLines(layout.node(2).configFile()))
                .contains("broker.rack=east", "process.roles=broker");
        assertThat(Files.readAllLines(layout.node(3).configFile()))
                .contains("broker.rack=west", "process.roles=broker,quorum");
        assertThat(Files.readAllLines(layout.node(5).configFile()))
                .contains("broker.rack=third", "process.roles=quorum");
    }

    @Test
    void twoSitesRefuseOptionsAndDirectoriesThatContradictThem() throws IOException {
        assertThat(startTwoSites("--nodes=3")).contains("omit --nodes");
        assertThat(startTwoSites("--set=broker.rack=a")).contains("broker.rack");
        create();
        assertThat(startTwoSites("--nodes=3")).contains("created without --two-sites");
    }

    private void installHome() throws IOException {
        System.setProperty("tidemark.home", directory.toString());
        for (String file :
                List.of("jvm.options", "jvm-24.options", "jvm-small.options", "logback.xml", "logging.properties")) {
            Files.createDirectories(directory.resolve("conf"));
            Files.writeString(directory.resolve("conf").resolve(file), "");
        }
    }

    private String startTwoSites(String option) throws IOException {
        installHome();
        CommandRun run = CommandRun.of(
                new FakeCluster(), "cluster", "start", "--two-sites", "--base-port=0", "--dir=" + directory, option);
        System.clearProperty("tidemark.home");
        assertThat(run.exitCode()).as(run.err()).isEqualTo(2);
        return run.err();
    }

    @Test
    void aSecuredClusterHasPrivateClientSettingsThatKafkaCanRead() throws IOException {
        Path odd = directory.resolve("a b\\c");
        ClusterLayout layout = ClusterLayout.plan(odd, "the-cluster", PortPlan.of(1, 9092, new Random(1)))
                .secured();

        layout.create(new NodeSettings(Map.of()));

        assertThat(ClusterLayout.read(odd).isSecure()).isTrue();
        assertThat(Files.readAllLines(layout.node(1).configFile()))
                .contains("authentication.required=true", "authorizer.mode=enforce");
        Properties kafka = new Properties();
        try (InputStream in = Files.newInputStream(odd.resolve("kafka.properties"))) {
            kafka.load(in);
        }
        assertThat(Files.getPosixFilePermissions(Path.of(kafka.getProperty("ssl.keystore.location"))))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThatThrownBy(() -> layout.create(new NodeSettings(Map.of())))
                .hasMessageContaining("certs already exists");
    }

    @Test
    void configuresAndFormatsEachNode() throws IOException {
        LocalNode node = create().node(2);

        assertThat(Files.readAllLines(node.configFile()))
                .contains(
                        "node.id=2",
                        "cluster.id=the-cluster",
                        "listeners=127.0.0.1:9093",
                        "metrics.listener=127.0.0.1:9293",
                        "controller.quorum.voters=1@127.0.0.1:9192:9092,2@127.0.0.1:9193:9093,3@127.0.0.1:9194:9094");
        assertThat(node.dataDirectory().resolve("meta.properties")).exists();
    }

    @Test
    void aNewClusterCreatesTopicsOnDemandAndHasNoSecondPortForKafka() throws IOException {
        ClusterLayout layout = ClusterLayout.plan(
                directory, "the-cluster", PortPlan.of(1, 9092, new Random(1)).withKafkaOnClientPorts());
        layout.create(new NodeSettings(Map.of()));

        assertThat(layout.node(1).kafkaPort()).isEqualTo(9092);
        assertThat(TextFiles.readProperties(layout.node(1).configFile()))
                .containsEntry("auto.create.topics.enable", "true")
                .doesNotContainKey("kafka.listener");
    }

    @Test
    void settingsReplaceThoseOfEveryNode() throws IOException {
        ClusterLayout layout = ClusterLayout.plan(directory, "the-cluster", PortPlan.of(2, 9092, new Random(1)));
        layout.create(new NodeSettings(Map.of("auto.create.topics.enable", "false", "broker.rack", "a\nnode.id:7")));
        Path config = layout.node(2).configFile();
        Files.writeString(config, "# mine\r\nnum.partitions=\\\r\n 4", StandardOpenOption.APPEND);

        new NodeSettings(Map.of("num.partitions", "6", "kafka.client.port.enable", "false")).saveIn(layout.nodes());

        assertThat(Files.readAllLines(config)).contains("# mine").doesNotContain("auto.create.topics.enable=true");
        assertThat(TextFiles.readProperties(config))
                .containsEntry("auto.create.topics.enable", "false")
                .containsEntry("num.partitions", "6")
                .containsEntry("node.id", "2")
                .doesNotContainKey("4");
        assertThat(layout.kafkaBootstrap()).isNull();
    }

    @Test
    void invalidSettingsWriteNothing() {
        Path fresh = directory.resolve("fresh");
        ClusterLayout layout = ClusterLayout.plan(fresh, "the-cluster", PortPlan.of(2, 9092, new Random(1)));

        assertThatThrownBy(() -> layout.create(new NodeSettings(Map.of("num.partition", "6"))))
                .hasMessageContaining("did you mean num.partitions");
        assertThatThrownBy(() -> layout.create(new NodeSettings(Map.of("log.dirs", "/data"))))
                .hasMessageContaining("cannot change log.dirs");
        assertThat(fresh).doesNotExist();
    }

    @Test
    void knowsNodesById() throws IOException {
        ClusterLayout layout = create();

        assertThatThrownBy(() -> layout.node(4))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("no node 4");
    }

    @Test
    void refusesADamagedDescription() throws IOException {
        create();
        Files.writeString(ClusterDirectory.file(directory), "{\"nodes\": 7}");

        assertThatThrownBy(() -> ClusterLayout.read(directory))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("is damaged");
    }

    @Test
    void choosesFreePortsThatDiffer() {
        PortPlan plan = PortPlan.of(3, 0, new Random(5));

        Set<Integer> ports = new HashSet<>();
        for (int nodeId = 1; nodeId <= 3; nodeId++) {
            ports.addAll(List.of(plan.clientPort(nodeId), plan.quorumPort(nodeId), plan.metricsPort(nodeId)));
        }
        assertThat(ports).hasSize(9).allMatch(port -> port < 32_768);
        plan.requireFree();
    }

    @Test
    void refusesAPortInUse() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = Math.min(taken.getLocalPort(), 65_000);
            PortPlan plan = PortPlan.of(1, port, new Random(1));

            assertThatThrownBy(plan::requireFree)
                    .isInstanceOf(CommandException.class)
                    .hasMessageContaining("port " + port)
                    .hasMessageContaining("is in use");
        }
    }

    @Test
    void reportsEveryNodeAndIsHealthyOnlyWhenAllAreUp() throws IOException {
        ClusterLayout layout = create();
        ClusterStatus healthy = new ClusterStatus(
                layout,
                1,
                layout.nodes().stream()
                        .map(node -> new ClusterStatus.NodeStatus(node, OptionalLong.of(7), NodeState.up))
                        .toList());

        JsonObject json = JsonParser.parseString(Json.compact(healthy.toJson())).getAsJsonObject();
        JsonObject second = json.getAsJsonArray("nodes").get(1).getAsJsonObject();

        assertThat(healthy.isHealthy()).isTrue();
        assertThat(json.get("bootstrap").getAsString()).isEqualTo(layout.bootstrap());
        assertThat(second.get("id").getAsInt()).isEqualTo(2);
        assertThat(second.get("address").getAsString()).isEqualTo("127.0.0.1:9093");
        assertThat(second.get("pid").getAsLong()).isEqualTo(7);
        assertThat(second.get("state").getAsString()).isEqualTo("up");
    }

    @Test
    void findsEveryNodeDownWithoutProcessesAndEndsWith3() throws IOException {
        installHome();
        create();

        CommandRun run =
                CommandRun.of(new FakeCluster(), "cluster", "status", "--dir", directory.toString(), "-o", "json");

        System.clearProperty("tidemark.home");
        assertThat(run.exitCode()).isEqualTo(3);
        assertThat(run.out()).contains("\"state\": \"down\"", "\"pid\": null", "\"healthy\": false");
    }

    @Test
    void makesClusterIdsThatNeverLookLikeOptions() {
        for (int i = 0; i < 500; i++) {
            assertThat(ClusterIds.random()).matches("[A-Za-z0-9_][A-Za-z0-9_-]{21}");
        }
    }

    @Test
    void kafkaPortsAreOptionalAndMustNotOverlapTheOthers() throws IOException {
        assertThat(create().kafkaBootstrap()).isEqualTo("127.0.0.1:9092,127.0.0.1:9093,127.0.0.1:9094");
        PortPlan ports = PortPlan.of(2, 19_092, new Random(1));
        ClusterLayout layout = ClusterLayout.plan(directory.resolve("other"), "other", ports.withKafka(9092));
        layout.create(new NodeSettings(Map.of()));

        assertThat(ClusterLayout.read(layout.directory())).isEqualTo(layout);
        assertThat(layout.kafkaBootstrap()).isEqualTo("127.0.0.1:9092,127.0.0.1:9093");
        assertThatThrownBy(() -> ports.withKafka(19_091)).hasMessageContaining("overlaps");
    }
}
