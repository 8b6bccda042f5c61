// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.process.LoopbackNetwork;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.Header;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.console.http.ApiException;
import io.tidemark.console.http.ConsoleServer;
import io.tidemark.console.source.Topology;
import io.tidemark.console.view.Routes;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.TopicDescription;
import java.io.BufferedReader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scenarios of console/browser.mjs in Chromium. Needs build/install-browser. */
@Tag("full")
@Timeout(300)
class ConsoleBrowserTest {
    static final String HOSTILE = "<img src=x onerror=alert(1)>\"'&#?/%";
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Pattern REQUEST = Pattern.compile("(?:kill|write to partition) (\\d+)");

    @Test
    void showsHostileTextALostBrokerAndALostCluster(@TempDir Path directory) throws Exception {
        Distribution distribution = Distribution.built();
        try (ProcessCluster cluster =
                ProcessCluster.start(ClusterSetup.threeNodes(distribution.home(), directory), new LoopbackNetwork())) {
            fill(cluster);
            List<String> words =
                    List.of("console", "--bootstrap-server", cluster.plan(1).address());
            Process console = distribution
                    .command(directory, Map.of(), words)
                    .redirectOutput(ProcessBuilder.Redirect.PIPE)
                    .start();
            try (BufferedReader out = console.inputReader(UTF_8)) {
                browse("failures", out.readLine(), node -> cluster.kill(List.of(node)));
            } finally {
                console.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void pagesAndFiltersTenThousandPartitions() throws Exception {
        AtomicReference<Topology> topology = new AtomicReference<>(synthetic(-1));
        var routes = new TreeMap<>(Routes.ofTopology(topology::get));
        routes.put("health", query -> {
            throw new ApiException(ApiException.Kind.DENIED, HOSTILE);
        });
        try (ConsoleServer server = new ConsoleServer(0, routes)) {
            browse("large", server.link().toString(), node -> topology.set(synthetic(node)));
        }
    }

    private static void fill(ProcessCluster cluster) {
        cluster.createTopic("orders", 6, Map.of());
        byte[] hostile = HOSTILE.getBytes(UTF_8);
        List<byte[]> values = List.of(
                hostile,
                "{\"id\":9223372036854775807,\"note\":\"a, \u202e{b}\"}".getBytes(UTF_8),
                ByteBuffer.allocate(Long.BYTES).putLong(Long.MIN_VALUE + 1).array(),
                new byte[500_000]);
        try (Producer producer = Producer.create(cluster.config());
                GroupAdmin groups = GroupAdmin.create(cluster.config())) {
            for (byte[] value : values) {
                producer.send(new ProducerRecord(
                                "orders",
                                OptionalInt.of(0),
                                OptionalLong.empty(),
                                hostile,
                                value,
                                List.of(new Header(HOSTILE, hostile))))
                        .join();
            }
            groups.alterGroupOffsets(
                    HOSTILE, Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(Long.MAX_VALUE)));
        }
        cluster.awaitWhole("orders", LIMIT);
    }

    /** 100 topics of 100 partitions on six brokers. */
    private static Topology synthetic(int deadBroker) {
        DescribeClusterResponse.Builder cluster =
                DescribeClusterResponse.newBuilder().setControllerId(2);
        for (int id = 1; id <= 6; id++) {
            cluster.addBrokersBuilder()
                    .setBrokerId(id)
                    .setFenced(id == deadBroker)
                    .setRack(HOSTILE)
                    .getEndpointBuilder()
                    .setHost("broker.example")
                    .setPort(9092);
        }
        TopicDescription.Builder topic = TopicDescription.newBuilder();
        for (int id = 0; id < 100; id++) {
            List<Integer> replicas = List.of(id % 6 + 1, (id + 1) % 6 + 1, (id + 2) % 6 + 1);
            List<Integer> isr =
                    replicas.stream().filter(broker -> broker != deadBroker).toList();
            topic.addPartitionsBuilder()
                    .setPartition(id)
                    .addAllReplicas(replicas)
                    .addAllIsr(isr)
                    .setLeader(isr.get(0))
                    .setMinIsr(2);
        }
        return Topology.of(
                cluster.build(),
                IntStream.range(100, 200)
                        .mapToObj(number -> topic.setName("events-" + number).build())
                        .toList());
    }

    /** The script requests a kill or a write by printing a line. Each of its steps has a timeout. */
    static void browse(String scenario, String link, IntConsumer action) throws Exception {
        Path script = Path.of(
                ConsoleBrowserTest.class.getResource("/console/browser.mjs").toURI());
        ProcessBuilder command = new ProcessBuilder("node", script.toString(), scenario).redirectErrorStream(true);
        command.environment().putAll(Map.of("CONSOLE_LINK", link, "HOSTILE", HOSTILE));
        Process browser = command.start();
        try (BufferedReader out = browser.inputReader(UTF_8)) {
            StringBuilder output = new StringBuilder();
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                output.append(line).append('\n');
                Matcher request = REQUEST.matcher(line);
                if (request.matches()) {
                    action.accept(Integer.parseInt(request.group(1)));
                }
            }
            System.out.print(output);
            assertThat(browser.waitFor()).as("%s", output).isZero();
        } finally {
            browser.descendants().forEach(ProcessHandle::destroyForcibly);
            browser.destroyForcibly();
        }
    }
}
