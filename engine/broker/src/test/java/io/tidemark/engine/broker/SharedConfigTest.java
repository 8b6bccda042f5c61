// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.broker.config.Placeholders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One set of environment variables for every node of a container deployment. */
class SharedConfigTest {
    private static NodeConfig load(String hostname, String advertised) throws ConfigException {
        return NodeConfig.load(
                null,
                Map.of(
                        "HOSTNAME", hostname,
                        "TIDEMARK_NODE_ID", "hostname",
                        "TIDEMARK_PROCESS_ROLES", "broker",
                        "TIDEMARK_LOG_DIRS", "/data/{id}",
                        "TIDEMARK_CONTROLLER_QUORUM_VOTERS", "0@voter:9093:9092",
                        "TIDEMARK_LISTENERS", "IN://:9092,OUT://:9095",
                        "TIDEMARK_INTER_BROKER_LISTENER_NAME", "IN",
                        "TIDEMARK_ADVERTISED_LISTENERS", advertised),
                Map.of());
    }

    @ParameterizedTest
    @CsvSource({"log-0,0", "k8s-log-12,12", "node007,7", "log-3.zone2.example,3"})
    void theNodeIdIsTheNumberThatEndsTheHostName(String hostname, int id) throws Exception {
        NodeConfig config = load(hostname, "IN://{hostname}:9092,OUT://out-{id}.example:{id+30000}");

        assertThat(config.nodeId()).isEqualTo(id);
        assertThat(config.effective())
                .containsEntry(
                        "advertised.listeners",
                        "IN://" + hostname + ":9092,OUT://out-" + id + ".example:" + (30_000 + id))
                .containsEntry("log.dirs", "/data/{id}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"laptop", "3-log", "log.example2", "10.0.0.7"})
    void aHostNameWithoutAnOrdinalIsRefused(String hostname) {
        assertThatThrownBy(() -> load(hostname, "IN://in:9092,OUT://out:9095"))
                .hasMessageContaining("but it is " + hostname + "; set node.id");
    }

    @Test
    void tlsPathsNameTheNode() throws Exception {
        Map<String, String> values = new TreeMap<>(Map.of(
                "node.id", "4",
                "ssl.key.location", "/tls/{id}.key",
                "listener.name.out.ssl.key.password.file", "/tls/{hostname}"));

        Placeholders.expand(values, Map.of("HOSTNAME", "log"));

        assertThat(values.values()).containsExactly("/tls/log", "4", "/tls/4.key");
    }

    @Test
    void anAddressFileCountsOnceItsLineIsComplete(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("address");
        String advertised = "IN://in:9092,OUT://@" + file;
        assertIncomplete(advertised);
        Files.writeString(file, "localhost:32");
        assertIncomplete(advertised);

        Files.writeString(file, "localhost:32768\r\n");

        assertThat(load("log-1", advertised).effective())
                .containsEntry("advertised.listeners", "IN://in:9092,OUT://localhost:32768");
        Files.writeString(file, "0.0.0.0:32768\n");
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> load("log-1", advertised))
                .withMessageContaining("wildcard")
                .matches(invalid -> !invalid.isIncomplete());
    }

    private static void assertIncomplete(String advertised) {
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> load("log-1", advertised))
                .matches(ConfigException::isIncomplete);
    }

    @Test
    void aNearMissOfKafkasOwnNameIsReportedToo() {
        Map<String, String> environment = Map.of(
                "KAFKA_LOG_RETENTION_HOUR", "1",
                "TIDEMARK_LOG_CLEANUP_POLICI", "compact",
                "KAFKA_PORT", "tcp://10.0.0.1:9092",
                "KAFKA_OPTS", "",
                "KAFKA_HOME", "/opt/kafka");

        assertThat(NodeConfig.ignoredVariables(environment))
                .containsExactly(
                        "the variable KAFKA_LOG_RETENTION_HOUR has no effect; did you mean KAFKA_LOG_RETENTION_HOURS?",
                        "the variable TIDEMARK_LOG_CLEANUP_POLICI has no effect; did you mean KAFKA_LOG_CLEANUP_POLICY?");
    }

    @Test
    void variablesThatOnlyResembleASettingAreReported() {
        Map<String, String> environment = Map.of(
                "TIDEMARK_ADVERTISED_LISTENER", "a:1",
                "KAFKA_CFG_NUM_PARTITION", "3",
                "KAFKA_NODE_ID", "1",
                "TIDEMARK_NODE_ID", "1",
                "TIDEMARK_KAFKA_LISTENER", ":9095",
                "TIDEMARK_SERVICE_HOST", "10.0.0.1",
                "TIDEMARK_JVM_OPTIONS", "");

        assertThat(NodeConfig.ignoredVariables(environment))
                .containsExactly(
                        "the variable KAFKA_CFG_NUM_PARTITION has no effect; did you mean TIDEMARK_NUM_PARTITIONS?",
                        "the variable TIDEMARK_ADVERTISED_LISTENER has no effect; did you mean"
                                + " TIDEMARK_ADVERTISED_LISTENERS?");
    }
}
