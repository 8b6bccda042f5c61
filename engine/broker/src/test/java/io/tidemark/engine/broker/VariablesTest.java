// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Environments that were written for Kafka's images, on top of a file like that of ours. */
class VariablesTest {
    private static final String IMAGE = """
            listeners=0.0.0.0:9092
            controller.listener=0.0.0.0:9093
            log.dirs=/data
            node.id=1
            advertised.listeners=a:9092
            controller.quorum.voters=1@a:9093:9092
            """;

    @TempDir
    Path directory = Path.of("");

    private NodeConfig load(String variables) throws ConfigException, IOException {
        Map<String, String> environment = new TreeMap<>();
        for (String variable : variables.strip().split("\\s+", -1)) {
            String[] halves = variable.split("=", 2);
            environment.put(halves[0], halves[1]);
        }
        return NodeConfig.load(Files.writeString(directory.resolve("node.properties"), IMAGE), environment, Map.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            KAFKA_LOG_RETENTION_HOURS=-1                                     | log.retention.ms | -1
            KAFKA_CFG_LOG_RETENTION_HOURS=-1                                 | log.retention.ms | -1
            TIDEMARK_LOG_RETENTION_HOURS=-1                                  | log.retention.ms | -1
            KAFKA_LOG_RETENTION_HOURS=1 KAFKA_LOG_RETENTION_MINUTES=120      | log.retention.ms | 7200000
            KAFKA_NUM_PARTITIONS=3 TIDEMARK_NUM_PARTITIONS=5                 | num.partitions   | 5
            KAFKA_BROKER_ID=2 KAFKA_CONTROLLER_QUORUM_VOTERS=2@a:9093:9092   | node.id          | 2
            """)
    void aVariableActsAsItsKeyInAFile(String variables, String key, String value) throws Exception {
        assertThat(load(variables).effective()).containsEntry(key, value);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            KAFKA_LOG_CLEANUP_POLICY=compact                       | config set cleanup.policy
            TIDEMARK_AUTHORIZER_CLASS_NAME=StandardAuthorizer      | authorizer.mode
            KAFKA_SSL_CLIENT_AUTH=required                         | ssl.client.ca.location
            KAFKA_DELEGATION_TOKEN_SECRET_KEY=hidden               | has no equivalent
            KAFKA_LISTENER_NAME_OUT_PLAIN_SASL_JAAS_CONFIG=hidden  | a listener can set
            KAFKA_BROKER_RACK=${STRIMZI_RACK_ID}                   | do not expand
            KAFKA_BROKER_RACK=$(NODE_ZONE)                         | do not expand
            KAFKA_BROKER_RACK=$NODE_ZONE                           | do not expand
            KAFKA_BROKER_RACK=alog.retention.hours=-1              | log.retention.hours
            KAFKA_BROKER_RACK=anum.partitions=hidden               | a line of its own
            """)
    void aProtectionThatWouldBeMissingStopsTheNode(String variable, String advice) {
        assertThatThrownBy(() -> load(variable))
                .hasMessageContainingAll(variable.split("=", -1)[0], advice)
                .hasMessageNotContaining("hidden");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_NUM_IO_THREADS=4",
                "KAFKA_SSL_PROTOCOL=TLSv1.3",
                "KAFKA_SASL_SERVER_MAX_RECEIVE_SIZE=1000000",
                "KAFKA_LISTENER_NAME_OUT_OAUTHBEARER_CONNECTIONS_MAX_REAUTH_MS=3600000",
                "KAFKA_LISTENER_NAME_OUT_SCRAM___SHA___512_CONNECTIONS_MAX_REAUTH_MS=3600000"
            })
    void aSettingThatChangesNothingGetsAWarning(String variable) throws Exception {
        assertThat(load(variable).warnings()).singleElement().asString().contains("no effect");
    }

    @Test
    void otherVariablesChangeNothing() throws Exception {
        NodeConfig config = load("""
                KAFKA_PORT=tcp://10.0.0.1:9092 KAFKA_CONTROLLER_SERVICE_HOST=10.0.0.1 KAFKA_OPTS=-Dx=y KAFKA_HEAP_OPTS=-Xmx1g
                KAFKA_LOG4J_ROOT_LOGLEVEL=WARN KAFKA_JMX_PORT=9999 KAFKA_VERSION=4.1.0 KAFKA_=1 LOG_RETENTION_HOURS=1
                """);

        assertThat(config.effective()).isEqualTo(load("HOME=/").effective());
        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void aRaftEntryOverridesThePortOfAnEarlierSource() throws Exception {
        NodeConfig config = load("""
                KAFKA_PROCESS_ROLES=broker,controller KAFKA_CONTROLLER_QUORUM_VOTERS=1@broker:29093
                KAFKA_LISTENERS=CONTROLLER://:29093,HOST://:9092,PLAINTEXT://:19092
                KAFKA_ADVERTISED_LISTENERS=HOST://localhost:9092,PLAINTEXT://broker:19092
                KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT
                KAFKA_INTER_BROKER_LISTENER_NAME=PLAINTEXT KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER
                """);

        assertThat(config.effective())
                .containsEntry("controller.quorum.voters", "1@broker:29093:19092")
                .containsEntry("controller.listener", "");
    }
}
