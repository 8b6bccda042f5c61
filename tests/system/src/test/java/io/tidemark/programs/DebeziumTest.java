// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(600)
class DebeziumTest {
    private static final String TOPIC = "shop.public.customers";
    private static final String OFFSETS = "connect-offsets";

    /** The settings of Kafka's sample worker, with a faster search for plugins. */
    private static final String WORKER = """
            bootstrap.servers=%s
            listeners=%s
            plugin.path=%s
            plugin.discovery=service_load
            group.id=connect-cluster
            key.converter=org.apache.kafka.connect.json.JsonConverter
            value.converter=org.apache.kafka.connect.json.JsonConverter
            offset.storage.topic=connect-offsets
            offset.storage.replication.factor=1
            config.storage.topic=connect-configs
            config.storage.replication.factor=1
            status.storage.topic=connect-status
            status.storage.replication.factor=1
            offset.flush.interval.ms=10000
            """;

    /** It has no topic settings, so the cluster must create the topic. */
    private static final String CONNECTOR = """
            {"connector.class": "io.debezium.connector.postgresql.PostgresConnector", "plugin.name": "pgoutput",
             "database.hostname": "127.0.0.1", "database.port": "%d", "database.user": "postgres",
             "database.dbname": "postgres", "topic.prefix": "shop"}""";

    @TempDir
    Path directory = Path.of("");

    @TempDir
    Path database = Path.of("");

    private final HttpClient http = HttpClient.newHttpClient();
    private final String rest = "http://127.0.0.1:" + FreePorts.take(1).get(0);
    private final List<String> expected = new ArrayList<>();

    @Test
    void aSnapshotAndLaterChangesArriveInOrderAcrossABrokerCrash() throws Exception {
        Installation connect = Installation.connect();
        Path plugins = Installation.of("debezium").home();
        Postgres postgres = new Postgres(database);
        try (NewCluster cluster = new NewCluster(directory, 1);
                Clients clients = new Clients(cluster.bootstrap())) {
            postgres.awaitReady();
            postgres.execute("CREATE TABLE customers (id int PRIMARY KEY, name text)");
            postgres.execute("INSERT INTO customers SELECT n, 'old' FROM generate_series(1, 200) n");
            expect(1, 200, "r old");
            Files.writeString(
                    directory.resolve("worker.properties"), WORKER.formatted(cluster.bootstrap(), rest, plugins));
            try (Program worker =
                    connect.start(directory, "org.apache.kafka.connect.cli.ConnectDistributed", "worker.properties")) {
                worker.await(() -> putConnector(CONNECTOR.formatted(postgres.port)));
                worker.await(() -> assertThat(changes(clients)).isEqualTo(expected));

                // The crash may restart the task, which repeats its snapshot unless it has stored a later position.
                postgres.execute("INSERT INTO customers VALUES (201, 'new')");
                worker.await(() -> assertThat(clients.values(OFFSETS))
                        .anyMatch(value -> value.contains("lsn") && !value.contains("snapshot")));
                int storedOffsets = clients.values(OFFSETS).size();

                postgres.execute("INSERT INTO customers SELECT n, 'new' FROM generate_series(202, 300) n");
                expect(201, 300, "c new");
                cluster.kill(1);
                postgres.execute("UPDATE customers SET name = 'changed' WHERE id = 7");
                postgres.execute("DELETE FROM customers WHERE id = 8");
                expected.addAll(List.of("7 u changed", "8 d", "8 tombstone"));
                cluster.startAll();

                worker.await(() -> assertThat(changes(clients)).isEqualTo(expected));
                worker.await(() -> assertThat(clients.values(OFFSETS)).hasSizeGreaterThan(storedOffsets));
            }
        } finally {
            postgres.stop();
        }
    }

    private void expect(int firstId, int lastId, String change) {
        IntStream.rangeClosed(firstId, lastId).forEach(id -> expected.add(id + " " + change));
    }

    private void putConnector(String config) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create(rest + "/connectors/shop/config"))
                        .header("Content-Type", "application/json")
                        .PUT(HttpRequest.BodyPublishers.ofString(config))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s", response.body()).isIn(200, 201);
    }

    /** Connect's producer is not idempotent, so a retry may repeat a change. */
    private static List<String> changes(Clients clients) {
        return clients.records(TOPIC).stream()
                .map(DebeziumTest::change)
                .distinct()
                .toList();
    }

    private static String change(ConsumerRecord<String, String> record) {
        int id = payload(record.key()).get("id").getAsInt();
        if (record.value() == null) {
            return id + " tombstone";
        }
        JsonObject event = payload(record.value());
        String change = id + " " + event.get("op").getAsString();
        return event.get("after").isJsonNull()
                ? change
                : change + " " + event.getAsJsonObject("after").get("name").getAsString();
    }

    private static JsonObject payload(String json) {
        return JsonParser.parseString(json).getAsJsonObject().getAsJsonObject("payload");
    }
}
