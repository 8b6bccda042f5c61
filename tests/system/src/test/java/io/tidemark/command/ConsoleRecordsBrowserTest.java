// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.client.Header;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The distribution's console and {@code consume} with a schema registry, a stuck group and a search. Needs build/install-browser. */
@Tag("full")
@Timeout(300)
class ConsoleRecordsBrowserTest {
    private static final String HOSTILE = ConsoleBrowserTest.HOSTILE;
    private static final Map<String, Map<String, String>> SCHEMAS = Map.of(
            "/schemas/ids/1",
            Map.of("schema", """
                    {"type":"record","name":"Order","fields":[{"name":"note","type":"string"},
                     {"name":"state","type":{"type":"enum","name":"State","symbols":["NEW","REFUNDED"]}}]}"""),
            "/schemas/ids/2",
            Map.of("schemaType", "PROTOBUF", "schema", "syntax = 'proto3'; message Parcel { int32 grams = 1; }"));

    @Test
    void namesATransactionAndFindsDecodedRecords(@TempDir Path directory) throws Exception {
        Distribution distribution = Distribution.built();
        HttpServer registry = startRegistry();
        try (EmbeddedCluster cluster = EmbeddedCluster.of(
                        1, Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1"));
                TransactionalProducer open = TransactionalProducer.create(cluster.clientConfig()
                        .with("transactional.id", HOSTILE)
                        .with("transaction.timeout.ms", "10m"));
                KafkaConsumer<byte[], byte[]> stuck = new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers", cluster.bootstrapServers(),
                                "group.id", HOSTILE,
                                "client.id", "dead-letters",
                                "auto.offset.reset", "earliest",
                                "enable.auto.commit", "false"),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer());
                Producer live = Producer.create(cluster.clientConfig())) {
            fill(cluster, open);
            stuck.subscribe(List.of("dead"));
            Awaitility.await().pollInSameThread().atMost(Duration.ofMinutes(1)).until(() -> !stuck.poll(
                            Duration.ofMillis(100))
                    .isEmpty());
            String server = "--bootstrap-server=" + cluster.bootstrapServers();
            String schemas = "--schema-registry=http://127.0.0.1:"
                    + registry.getAddress().getPort();

            assertThat(distribution
                            .run(directory, Map.of(), List.of("consume", "orders", server, schemas))
                            .out())
                    .contains("\"state\":\"REFUNDED\"}", "{\"grams\":75}");
            Process console = distribution
                    .command(directory, Map.of(), List.of("console", server, schemas))
                    .redirectOutput(ProcessBuilder.Redirect.PIPE)
                    .start();
            try (BufferedReader out = console.inputReader(UTF_8)) {
                ConsoleBrowserTest.browse("records", out.readLine(), partition -> live.send(deadLetter(partition))
                        .join());
            } finally {
                console.destroyForcibly().waitFor();
            }
        } finally {
            registry.stop(0);
        }
    }

    private static void fill(EmbeddedCluster cluster, TransactionalProducer open) {
        try (Admin admin = Admin.create(cluster.clientConfig());
                GroupAdmin groups = GroupAdmin.create(cluster.clientConfig());
                Producer producer = Producer.create(cluster.clientConfig())) {
            admin.createTopic("orders", 1, 1, Map.of());
            admin.createTopic("clicks", 3, 1, Map.of());
            admin.createTopic("dead", 2, 1, Map.of());
            producer.send(deadLetter(0)).join();
            // Every byte is ASCII. Avro doubles lengths and indexes.
            String avro = "\0\0\0\0\1" + (char) (2 * HOSTILE.length()) + HOSTILE + "\2";
            for (String value : List.of(avro, "\0\0\0\0\2\0\10K", "\0\0\0\0\3lost")) {
                producer.send(ProducerRecord.of("orders", "order-7".getBytes(UTF_8), value.getBytes(UTF_8)))
                        .join();
            }
            for (int i = 0; i < 20_000; i++) {
                var unused = producer.send(ProducerRecord.of(
                        "clicks", ("user-" + i).getBytes(UTF_8), ("{\"page\":\"/item/" + i + "\"}").getBytes(UTF_8)));
            }
            groups.alterGroupOffsets(
                    "billing",
                    Map.of(
                            new TopicPartition("orders", 0), new OffsetAndMetadata(3),
                            new TopicPartition("clicks", 0), new OffsetAndMetadata(100)));
        }
        open.begin();
        for (int i = 0; i < 51; i++) {
            var unused = open.send(ProducerRecord.of("orders", null, "uncommitted".getBytes(UTF_8)));
        }
        open.flush();
    }

    private static ProducerRecord deadLetter(int partition) {
        byte[] trace = ("at frame\n".repeat(40) + "Caused by: " + HOSTILE).getBytes(UTF_8);
        return new ProducerRecord(
                "dead",
                OptionalInt.of(partition),
                OptionalLong.of(System.currentTimeMillis() - 300_000),
                HOSTILE.getBytes(UTF_8),
                ("<html>" + HOSTILE.repeat(1_000) + "</html>").getBytes(UTF_8),
                List.of(
                        new Header(
                                "original-offset",
                                ByteBuffer.allocate(Long.BYTES).putLong(4_711).array()),
                        new Header(HOSTILE, trace)));
    }

    private static HttpServer startRegistry() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                Map<String, String> schema =
                        SCHEMAS.get(exchange.getRequestURI().getPath());
                exchange.sendResponseHeaders(schema == null ? 404 : 200, 0);
                exchange.getResponseBody().write(new Gson().toJson(schema).getBytes(UTF_8));
            }
        });
        server.start();
        return server;
    }
}
