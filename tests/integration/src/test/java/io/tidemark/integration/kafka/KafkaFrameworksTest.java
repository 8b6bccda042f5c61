// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.testkit.EmbeddedCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kafka Streams and Kafka Connect, which create their own topics and run their own group protocols. */
@Tag("full")
@Timeout(200)
class KafkaFrameworksTest {
    private static final EmbeddedCluster CLUSTER = EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1"));
    private static final Admin ADMIN = Admin.create(Map.of("bootstrap.servers", CLUSTER.kafkaBootstrap()));

    @TempDir
    Path directory;

    @AfterAll
    static void stop() {
        ADMIN.close();
        CLUSTER.close();
    }

    @Test
    void aStreamsApplicationRestoresItsCountsFromTheChangelog() throws Exception {
        ADMIN.createTopics(List.of(new NewTopic("words", 2, (short) 1), new NewTopic("counts", 1, (short) 1)))
                .all()
                .get();
        Files.copy(Path.of("src/test/resources/kafka/WordCount.java"), directory.resolve("WordCount.java"));
        List<String> counts = new ArrayList<>();
        try (var producer = DataClients.producer(CLUSTER.kafkaBootstrap(), Map.of());
                var consumer = DataClients.consumer(CLUSTER.kafkaBootstrap(), "counts", Map.of())) {
            for (int run : List.of(1, 2)) {
                producer.send(new ProducerRecord<>("words", "tide mark tide")).get();
                try (KafkaProgram streams =
                        new KafkaProgram(directory, "WordCount.java " + CLUSTER.kafkaBootstrap() + " state" + run)) {
                    streams.await(() -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> counts.add(record.key() + "=" + record.value()));
                        return counts.size() >= 3 * run;
                    });
                    streams.finish("");
                }
            }
        }
        assertThat(counts).containsExactlyInAnyOrder("tide=1", "tide=2", "tide=3", "tide=4", "mark=1", "mark=2");
    }

    @Test
    void aDistributedConnectWorkerCopiesAFileThroughATopic() throws Exception {
        String address = "http://127.0.0.1:" + FreePorts.take(1).get(0);
        Files.writeString(directory.resolve("in.txt"), "one\ntwo\n");
        Path copy = Files.createFile(directory.resolve("out.txt"));
        Files.writeString(
                directory.resolve("worker.properties"),
                Files.readString(Path.of("src/test/resources/kafka/worker.properties")) + "listeners=" + address
                        + "\nbootstrap.servers=" + CLUSTER.kafkaBootstrap());
        HttpClient http = HttpClient.newHttpClient();
        try (KafkaProgram worker =
                KafkaProgram.connect(directory, "org.apache.kafka.connect.cli.ConnectDistributed worker.properties")) {
            worker.await(() ->
                    ADMIN
                            .listGroups(new ListGroupsOptions().inGroupStates(Set.of(GroupState.STABLE)))
                            .all()
                            .get()
                            .stream()
                            .anyMatch(group -> group.protocol().equals("connect")));
            worker.await(() -> put(http, address + "/connectors/source/config", """
                    {"connector.class": "FileStreamSource", "file": "in.txt", "topic": "lines",
                     "topic.creation.default.partitions": "1", "topic.creation.default.replication.factor": "-1"}"""));
            worker.await(() -> put(http, address + "/connectors/sink/config", """
                    {"connector.class": "FileStreamSink", "file": "out.txt", "topics": "lines"}"""));
            worker.await(() -> Files.readString(copy).equals("one\ntwo\n"));
        }
    }

    private static boolean put(HttpClient http, String url, String json) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(json))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() / 100 == 2;
    }
}
