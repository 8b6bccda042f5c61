// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.cli.CommandRun;
import io.tidemark.cli.FakeCluster;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.ConsumerRecord;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DecodedConsumeTest {
    private final FakeCluster cluster = new FakeCluster();

    @Test
    void printsJsonWhereItCanAndOtherwiseTheBytesWithOneWarning() throws IOException {
        cluster.create("orders", 1, 1);
        List<ConsumerRecord> log = Objects.requireNonNull(cluster.logs.get(new TopicPartition("orders", 0)));
        for (String value : List.of("\0\0\0\0\1{ \"n\": 1.10 }", "plain", "\0\0\0\0\1{", "\0\0\0\0\1[")) {
            log.add(new ConsumerRecord("orders", 0, log.size(), 0, null, value.getBytes(UTF_8), List.of()));
        }
        HttpServer registry = registry();
        try {
            String flag = flag(registry);
            CommandRun text = CommandRun.of(cluster, "consume", "orders", flag);
            CommandRun json = CommandRun.of(cluster, "consume", "orders", flag, "-o", "json");

            assertThat(text.out()).isEqualTo("{\"n\":1.10}\nplain\n\0\0\0\0\1{\n\0\0\0\0\1[\n");
            assertThat(text.errLines()).singleElement().asString().contains("offset 2 of orders-0", "not valid JSON");
            assertThat(json.out())
                    .contains("\"valueSchemaId\":1,\"valueDecoded\":{\"n\":1.10}", "\"valueDecodeError\":\"it is not");
        } finally {
            registry.stop(0);
        }
    }

    @Test
    void aRecordWithManyValuesIsPrintedWithoutATreeOfThem() throws IOException {
        cluster.create("orders", 1, 1);
        byte[] value = ("\0\0\0\0\1[" + "{},".repeat(150_000) + "{}]").getBytes(UTF_8);
        Objects.requireNonNull(cluster.logs.get(new TopicPartition("orders", 0)))
                .add(new ConsumerRecord("orders", 0, 0, 0, value, value, List.of()));
        HttpServer registry = registry();
        try {
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long before = threads.getCurrentThreadAllocatedBytes();
            CommandRun json = CommandRun.of(cluster, "consume", "orders", flag(registry), "-o", "json");

            assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(96 << 20);
            assertThat(json.out()
                            .substring(json.out().indexOf("\"headers\""))
                            .replace("{},", "")
                            .strip())
                    .endsWith("\"keySchemaId\":1,\"keyDecoded\":[{}],\"valueSchemaId\":1,\"valueDecoded\":[{}]}");
        } finally {
            registry.stop(0);
        }
    }

    @Test
    void aListOfUrlsAndAComposeNameAreAccepted() {
        cluster.create("orders", 1, 1);

        // The topic is empty, so no registry is contacted.
        assertThat(CommandRun.of(
                                cluster,
                                "consume",
                                "orders",
                                "--schema-registry=http://schema_registry:8081, https://b")
                        .exitCode())
                .isZero();
    }

    @Test
    void anEmptyCredentialsFileIsNamedOnce(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("registry.secret"));

        assertThat(CommandRun.of(
                                cluster,
                                "consume",
                                "orders",
                                "--schema-registry=http://localhost",
                                "--schema-registry-credentials=" + file)
                        .err())
                .containsOnlyOnce(file.toString())
                .contains("is empty")
                .doesNotContain("Exception");
    }

    private static HttpServer registry() throws IOException {
        HttpServer registry = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        registry.createContext("/schemas/ids/1", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write("{\"schemaType\":\"JSON\",\"schema\":\"{}\"}".getBytes(UTF_8));
            }
        });
        registry.start();
        return registry;
    }

    private static String flag(HttpServer registry) {
        return "--schema-registry=http://127.0.0.1:" + registry.getAddress().getPort();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "file:///secret",
                "localhost:8081",
                "http://me:secret@localhost",
                "http://localhost?secret",
                "http://me:secret@schema_registry",
                "http://localhost,secret",
                "https://secret_registry",
                "http://"
            })
    void anInvalidUrlIsRefusedWithoutRepeatingIt(String url) {
        CommandRun run = CommandRun.of(cluster, "consume", "orders", "--schema-registry", url);

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains("--schema-registry").doesNotContain("secret");
    }
}
