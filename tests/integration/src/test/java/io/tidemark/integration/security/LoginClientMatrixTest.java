// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security;

import static io.tidemark.integration.security.LoginCluster.PASSWORD;
import static io.tidemark.integration.security.LoginCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The clients of {@code build/install-kafka-clients}, on a node that still accepts plaintext and anonymous callers. */
@Tag("full")
@Timeout(180)
class LoginClientMatrixTest {
    private static final Path PROGRAMS = Path.of(
            System.getenv()
                    .getOrDefault(
                            "TEST_KAFKA_CLIENTS_DIR",
                            System.getProperty("user.home") + "/.cache/tidemark/kafka-clients"),
            "python",
            "bin");

    @TempDir
    private static Path directory;

    private static LoginCluster node;

    @BeforeAll
    static void start() throws Exception {
        node = new LoginCluster(
                directory,
                Map.of(
                        "authentication.required",
                        "false",
                        "ssl.allow.plaintext.clients",
                        "true",
                        "metrics.anonymous",
                        "true"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"kcat", "confluent-kafka", "kafka-python", "aiokafka"})
    void writesWithEachPasswordMechanism(String client) throws Exception {
        for (String mechanism : List.of("SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN")) {
            assertThat(write(client, sasl("SASL_SSL", mechanism, PASSWORD)))
                    .as(mechanism)
                    .startsWith("0 ");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"kcat", "confluent-kafka"})
    void librdkafkaUsesCertificatesAndShowsWhyALoginFailed(String client) throws Exception {
        Path key = node.cluster.security().userFile("alice");
        assertThat(write(
                        client, "security.protocol=SSL\nssl.certificate.location=" + key + "\nssl.key.location=" + key))
                .startsWith("0 ");
        assertThat(write(client, sasl("SASL_SSL", "SCRAM-SHA-256", "guess")))
                .startsWith("1 ")
                .contains("wrong user name or password");
    }

    @Test
    void plaintextAndAnonymousCallersAreServedAndCounted() throws Exception {
        assertThat(write("kcat", sasl("SASL_PLAINTEXT", "SCRAM-SHA-512", PASSWORD)))
                .startsWith("0 ");
        assertThat(node.get("http", "/metrics", ""))
                .containsPattern("plaintext_requests_total.listener=\"kafka\". [1-9]")
                .contains("anonymous_requests_total{listener=\"kafka\"} 0");
        assertThat(LoginTest.topics(Map.of("bootstrap.servers", node.cluster.kafkaBootstrap())))
                .isEmpty();
        assertThat(LoginCluster.whoAmI(node.grpc(""))).isEqualTo("User:ANONYMOUS");
        assertThat(node.get("http", "/metrics", ""))
                .containsPattern("anonymous_requests_total.listener=\"kafka\". [1-9]")
                .contains("anonymous_requests_total{listener=\"grpc\"} 1");
        assertThat(node.get("http", "/state", "")).startsWith("403");
    }

    private static String sasl(String protocol, String mechanism, String password) {
        return "security.protocol=" + protocol + "\nsasl.mechanism=" + mechanism
                + "\nsasl.username=alice\nsasl.password=" + password;
    }

    /** Returns the exit code, a space and the output. */
    private static String write(String client, String settings) throws Exception {
        String file = Files.writeString(
                        directory.resolve("client.conf"),
                        "bootstrap.servers=" + node.cluster.kafkaBootstrap() + "\nssl.ca.location="
                                + node.cluster.security().caFile() + "\n" + settings + "\n")
                .toString();
        Path output = directory.resolve("output");
        List<String> command = client.equals("kcat")
                ? List.of("kcat", "-F", file, "-P", "-t", TOPIC)
                : List.of(
                        PROGRAMS.resolve("python").toString(),
                        "src/test/resources/kafka-clients/login.py",
                        client,
                        file);
        Process process = new ProcessBuilder(command)
                .redirectInput(
                        Files.writeString(directory.resolve("input"), "value\n").toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS))
                    .as("%s exits", client)
                    .isTrue();
            return process.exitValue() + " " + Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
