// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.wire.ConnectionKind;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node process that may open 1,024 files, while a producer makes its log roll. */
@Tag("full")
@Timeout(200)
class DescriptorLimitTest {
    private static final int LIMIT = 1_024;
    private static final String TOPIC = "t";

    private final List<Socket> sockets = new ArrayList<>();
    private final Path directory;
    private long written;

    DescriptorLimitTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private SingleNode start() throws IOException {
        Path launcher = Path.of(System.getProperty("tidemark.home"), "tidemark");
        Files.writeString(
                directory.resolve("tidemark"),
                "ulimit -n %d && echo $$ > '%s' && exec bash '%s' \"$@\""
                        .formatted(LIMIT, directory.resolve("pid"), launcher));
        SingleNode node = new SingleNode(
                new NodeHost.Distribution(directory),
                directory,
                List.of("cluster.id=descriptor-limit", "broker.stall.timeout.ms=0"));
        try (Admin admin = Admin.create(node.config())) {
            admin.createTopic(TOPIC, 1, 1, Map.of("segment.bytes", "1048576", "durability", "flushed"));
        }
        return node;
    }

    @AfterEach
    void disconnect() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private void write(Producer producer) {
        for (int i = 0; i < 8; i++) {
            assertThat(producer.send(ProducerRecord.of(TOPIC, null, new byte[400_000]))
                            .join()
                            .offset())
                    .isEqualTo(written++);
        }
    }

    private int port(String setting) throws IOException {
        Properties settings = new Properties();
        try (Reader in = Files.newBufferedReader(directory.resolve("node.properties"))) {
            settings.load(in);
        }
        return Integer.parseInt(settings.getProperty(setting).split(":", -1)[1]);
    }

    private Socket connect(int port) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return socket;
    }

    private static double metric(SingleNode node, String name) {
        return node.get("/metrics")
                .orElseThrow()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    /** A follower's first bytes, to which the node responds only if it has admitted the connection. */
    private void assertAdmitsAFollower() throws IOException {
        Socket follower = connect(port("listeners"));
        follower.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        follower.getOutputStream()
                .write(ByteBuffer.allocate(15)
                        .put(new byte[] {0, 0, 6, 4, 0, 0, 0, 0, 0})
                        .putShort((short) 6)
                        .putInt(ConnectionKind.REPLICA.headerListBytes())
                        .array());
        assertThat(follower.getInputStream().read()).isNotNegative();
    }

    @Test
    void connectionsOnAllPortsLeaveRoomForLogsAndPeers() throws Exception {
        try (SingleNode node = start();
                Producer producer = Producer.create(node.config())) {
            write(producer);
            // As the other voters of a cluster do.
            assertThat(connect(port("controller.quorum.voters"))
                            .getInputStream()
                            .read())
                    .isNotNegative();
            for (String setting :
                    List.of("listeners", "kafka.listener", "metrics.listener", "controller.quorum.voters")) {
                int port = port(setting);
                for (int i = 0; i < LIMIT + 100; i++) {
                    connect(port);
                }
                write(producer);
            }

            assertAdmitsAFollower();
            assertThat(Files.readString(directory.resolve("node.log"))).doesNotContain("Too many open files");
            assertThat(metric(node, "tidemark_file_descriptors_max")).isEqualTo(LIMIT);
            assertThat(metric(node, "tidemark_file_descriptors_open")).isBetween(1.0, LIMIT * 0.6);
        }
    }

    private void setSoftLimit(int files) throws Exception {
        String pid = Files.readString(directory.resolve("pid")).strip();
        assertThat(new ProcessBuilder("prlimit", "--pid", pid, "--nofile=" + files + ":")
                        .start()
                        .waitFor())
                .isZero();
    }

    @Test
    void writesAndNewPartitionsWaitWhileNoFileCanBeOpened() throws Exception {
        try (SingleNode node = start();
                Admin admin = Admin.create(node.config());
                Producer producer = Producer.create(node.config())) {
            write(producer);
            admin.createTopic("before", 1, 1, Map.of());
            setSoftLimit(3);

            var needsASegment = producer.send(ProducerRecord.of(TOPIC, null, new byte[900_000]));
            admin.createTopic("during", 1, 1, Map.of());
            ProcessCluster.await(
                    "the node reports the shortage",
                    SingleNode.LIMIT,
                    () -> log().contains("Out of file descriptors") && log().contains("during-0 is offline until"));
            assertThat(needsASegment).isNotDone();
            setSoftLimit(LIMIT);

            assertThat(needsASegment.join().offset()).isEqualTo(written++);
            write(producer);
            assertThat(producer.send(ProducerRecord.of("during", null, new byte[1]))
                            .join()
                            .offset())
                    .isZero();
            assertThat(metric(node, "tidemark_partitions_went_offline_total")).isZero();
        }
    }

    @Test
    void metadataChangesWaitWhileTheirLogCannotStartASegment() throws Exception {
        try (SingleNode node = start();
                AdminClient admin = AdminClient.create(Map.of(
                        "bootstrap.servers",
                        node.kafkaAddress(),
                        "request.timeout.ms",
                        20_000,
                        "default.api.timeout.ms",
                        20_000))) {
            change(admin, 1);
            setSoftLimit(3);

            assertThatThrownBy(() -> change(admin, 200)).isInstanceOf(ExecutionException.class);
            setSoftLimit(LIMIT);

            change(admin, 200);
            assertThat(log()).doesNotContain("the metadata log failed");
        }
    }

    /** Each change takes 28 kB of a segment of 4 MiB. */
    private static void change(AdminClient admin, int times) throws Exception {
        for (int i = 0; i < times; i++) {
            String replicas = String.join(",", Collections.nCopies(7_000 + i, "0:1"));
            var set = new AlterConfigOp(
                    new ConfigEntry("leader.replication.throttled.replicas", replicas), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC), List.of(set)))
                    .all()
                    .get();
        }
    }

    private String log() {
        try {
            return Files.readString(directory.resolve("node.log"));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
