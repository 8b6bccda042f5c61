// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.engine.broker.Node;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.engine.observe.Metric;
import io.tidemark.integration.Polling;
import io.tidemark.metadata.ratis.DirectoryFormat;
import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Node 1 is the only voter and coordinates the groups; node 2 is a broker. */
@Timeout(120)
class NodeMetricsTest {
    private static final String LAG = "group_lag_records{group=\"billing\",topic=\"orders\"}";

    private final List<Integer> ports = FreePorts.take(7);
    private final List<Node> nodes = new ArrayList<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final ClientConfig client = new ClientConfig(Map.of("bootstrap.servers", address(1)));

    @AfterEach
    void stop() {
        nodes.parallelStream().forEach(Node::abandon);
        assertThat(faults).isEmpty();
    }

    @Test
    @Tag("ci")
    void aSurvivorReportsAnOutageAndOmitsWhatItCannotKnow(@TempDir Path directory) throws Exception {
        start(directory, 1);
        try (Admin admin = Admin.create(client);
                GroupAdmin groups = GroupAdmin.create(client);
                Producer producer = Producer.create(client)) {
            assertThatThrownBy(() -> groups.describeGroup("unknown")).isInstanceOf(TidemarkException.class);
            start(directory, 2);
            admin.createTopic("orders", 2, 1, Map.of());
            for (int record = 0; record < 6; record++) {
                producer.send(new ProducerRecord(
                                "orders", OptionalInt.of(record % 2), OptionalLong.of(1), null, new byte[1], List.of()))
                        .join();
            }
            groups.alterGroupOffsets(
                    "billing",
                    Map.of(
                            new TopicPartition("orders", 0),
                            new OffsetAndMetadata(1),
                            new TopicPartition("orders", 1),
                            new OffsetAndMetadata(2)));
            admin.createTopic("replicated", 2, 2, Map.of());
        }
        try (AdminClient kafka = AdminClient.create(Map.of("bootstrap.servers", address(5)))) {
            assertThatThrownBy(() -> kafka.describeTopics(List.of("unknown"))
                            .allTopicNames()
                            .get())
                    .isInstanceOf(ExecutionException.class);
        }

        awaitSeries("replica_max_lag_seconds{replica=\"2\"} 0.0");
        // The age is measured from arrival, although the records' timestamps are from 1970.
        assertThat(awaitSeries(
                        "group_lag_seconds{",
                        LAG + " 3.0",
                        "controller_active 1.0",
                        "cluster_partitions_leaderless 0.0",
                        "disk_free_bytes "))
                .containsPattern("group_lag_seconds\\S+ \\d{1,3}\\.\\d+\n")
                .contains("api=\"DescribeGroup\",code=\"GROUP_NOT_FOUND\",protocol=\"grpc\"");
        // Kafka's client asks either broker.
        assertThat(awaitSeries("") + await(2, "/metrics", "tidemark_"))
                .contains("code=\"UNKNOWN_TOPIC_OR_PARTITION\",protocol=\"kafka\"");

        nodes.get(1).abandon();

        String page = awaitSeries("cluster_partitions_leaderless 1.0", "brokers_fenced 1.0");
        assertThat(page).doesNotContain(LAG, " NaN");
        awaitSeries("leader_elections_total{kind=\"unplanned\"} [1-9]");
        assertThat(page.lines().filter(line -> line.startsWith("# TYPE tidemark_") && !line.endsWith("_max gauge")))
                .doesNotHaveDuplicates()
                .isSubsetOf(Stream.of(Metric.values())
                        .map(metric -> "# TYPE " + metric.exportedName() + " " + metric.type())
                        .toList());
    }

    @Test
    void quarantinedLogsAreCountedUntilTheOperatorRemovesThem(@TempDir Path directory) throws Exception {
        start(directory, 1);
        awaitSeries("stray_logs 0.0");

        Path stray = Files.createDirectory(directory.resolve("node-1/topics/orders-0." + new UUID(1, 1) + ".stray"));
        awaitSeries("stray_logs 1.0");

        Files.delete(stray);
        awaitSeries("stray_logs 0.0");
    }

    @Test
    void aWorkingJournalIsNotBypassed(@TempDir Path directory) throws Exception {
        start(directory, 1);

        awaitSeries("journal_bypassed 0.0");
    }

    private void start(Path directory, int id) throws Exception {
        Path data = directory.resolve("node-" + id);
        DirectoryFormat.format(data, "metrics", id);
        Map<String, String> settings = Map.of(
                "node.id", String.valueOf(id),
                "process.roles", id == 1 ? "broker,quorum" : "broker",
                "log.dirs", data.toString(),
                "listeners", address(id),
                "metrics.listener", address(2 + id),
                "kafka.listener", address(4 + id),
                "controller.quorum.voters", "1@" + address(0) + ":" + ports.get(1),
                "offsets.topic.num.partitions", "1",
                "offsets.topic.replication.factor", "1");
        nodes.add(Node.start(NodeConfig.load(null, Map.of(), settings), (reason, cause) -> faults.add(reason)));
        await(id, "/in-sync", "in sync");
    }

    /** Waits for one page with all the series, because a scrape omits each source that is slow. */
    private String awaitSeries(String... series) {
        return await(
                1, "/metrics", Stream.of(series).map(name -> "tidemark_" + name).toArray(String[]::new));
    }

    /** Each text is a regular expression, except for its braces. */
    private String await(int nodeId, String path, String... texts) {
        return Polling.await()
                .alias(List.of(texts).toString())
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(2))
                .until(() -> page(nodeId, path), page -> containsAll(page, texts));
    }

    private String page(int nodeId, String path) {
        try (InputStream in =
                URI.create("http://" + address(2 + nodeId) + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException notYet) {
            return notYet.toString();
        }
    }

    private static boolean containsAll(String page, String... texts) {
        return Stream.of(texts)
                .allMatch(text ->
                        Pattern.compile(text.replace("{", "\\{")).matcher(page).find());
    }

    private String address(int index) {
        return "127.0.0.1:" + ports.get(index);
    }
}
