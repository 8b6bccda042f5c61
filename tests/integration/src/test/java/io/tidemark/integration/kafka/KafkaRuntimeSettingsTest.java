// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.text.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What Kafka's tools read from and change on a running broker. */
@Timeout(90)
@Execution(ExecutionMode.SAME_THREAD)
@Tag("ci")
class KafkaRuntimeSettingsTest {
    private static final EmbeddedCluster CLUSTER = EmbeddedCluster.of(1);
    private static final Admin ADMIN = Admin.create(Map.of("bootstrap.servers", CLUSTER.bootstrapServers()));
    private static final ConfigResource ALL = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");
    private static final ConfigResource LOGGERS = new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "1");
    private static final String PER_IP = "max.connections.per.ip";
    private static final String OVERRIDES = "max.connections.per.ip.overrides";

    @AfterAll
    static void stop() {
        ADMIN.close();
        CLUSTER.close();
    }

    @Test
    void theDefaultsOfTopicsFitTheCluster() throws Exception {
        assertThat(config(BROKER, "min.insync.replicas").value()).isEqualTo("1");
        assertThat(config(BROKER, "default.replication.factor").value()).isEqualTo("1");
    }

    @Test
    void aReplicaMovesOnlyToTheDirectoryThatItIsIn() throws Exception {
        ADMIN.createTopics(List.of(new NewTopic("moved", 1, (short) 1))).all().get();
        String directory = ADMIN.describeLogDirs(List.of(1))
                .allDescriptions()
                .get()
                .get(1)
                .keySet()
                .iterator()
                .next();

        move(0, directory).get();
        fails(move(0, directory + "2"), Errors.LOG_DIR_NOT_FOUND);
        fails(move(1, directory), Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void logLevelsChangeTogetherOrNotAtAll() throws Exception {
        String parent = "runtime.settings";
        Logger child = LoggerFactory.getLogger(parent + ".child");

        fails(alter(LOGGERS, set(parent, "DEBUG"), set("no.such.logger", "INFO")), Errors.INVALID_CONFIG);
        fails(alter(LOGGERS, set(parent, "LOUD")), Errors.INVALID_CONFIG);
        fails(alter(LOGGERS, delete("root")), Errors.INVALID_REQUEST);
        fails(
                alter(LOGGERS, new AlterConfigOp(new ConfigEntry(parent, "INFO"), OpType.APPEND)),
                Errors.INVALID_REQUEST);
        ADMIN.incrementalAlterConfigs(
                        Map.of(LOGGERS, List.of(set(parent, "DEBUG"))), new AlterConfigsOptions().validateOnly(true))
                .all()
                .get();
        assertThat(child.isDebugEnabled()).isFalse();

        alter(LOGGERS, set(parent, "DEBUG")).get();
        assertThat(child.isDebugEnabled()).isTrue();
        assertThat(config(LOGGERS, child.getName()))
                .extracting(ConfigEntry::value, ConfigEntry::source)
                .containsExactly("DEBUG", ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG);

        alter(LOGGERS, set(parent, "FATAL")).get();
        assertThat(config(LOGGERS, parent).value()).isEqualTo("FATAL");
        alter(LOGGERS, delete(parent)).get();
        assertThat(config(LOGGERS, parent).value())
                .isEqualTo(config(LOGGERS, "root").value());
    }

    @Test
    void anotherSpellingOfTheIdDoesNotListTheLoggersAgain() {
        ConfigResource padded = new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "01");

        fails(ADMIN.describeConfigs(List.of(padded)).all(), Errors.INVALID_REQUEST);
    }

    @Test
    void noLevelRevealsTheTraffic() throws Exception {
        Logger frames = LoggerFactory.getLogger("io.grpc.netty.NettyServerHandler");

        fails(alter(LOGGERS, set(frames.getName(), "DEBUG")), Errors.INVALID_CONFIG);
        fails(alter(LOGGERS, set("io.grpc", "TRACE"), delete("io.grpc.netty")), Errors.INVALID_CONFIG);
        alter(LOGGERS, set("io.grpc", "TRACE")).get();
        boolean isVerbose = frames.isDebugEnabled();
        try {
            fails(alter(LOGGERS, delete("io.grpc.netty")), Errors.INVALID_CONFIG);
        } finally {
            alter(LOGGERS, delete("io.grpc")).get();
        }

        assertThat(isVerbose).isFalse();
    }

    @Test
    void aLoggerOfTheTrafficInheritsALevelThatRevealsNothing() throws Exception {
        alter(LOGGERS, set("io.grpc.netty", "FATAL")).get();

        alter(LOGGERS, set("io.grpc", "ERROR"), delete("io.grpc.netty")).get();
        assertThat(config(LOGGERS, "io.grpc.netty").value()).isEqualTo("ERROR");

        alter(LOGGERS, delete("io.grpc")).get();
        assertThat(config(LOGGERS, "io.grpc.netty").value())
                .isEqualTo(config(LOGGERS, "io.grpc").value());
    }

    @Test
    void limitsOnConnectionsApplyAtOnceAndOutliveARestart() throws Exception {
        alter(ALL, set(PER_IP, "0"), set(OVERRIDES, "127.0.0.1:1000")).get();
        assertThat(admits("127.0.0.2")).isFalse();
        alter(BROKER, set(OVERRIDES, "127.0.0.1:1000, 127.0.0.2:5")).get();
        assertThat(admits("127.0.0.2")).isTrue();
        assertThat(config(BROKER, PER_IP).source()).isEqualTo(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
        assertThat(config(BROKER, OVERRIDES).source()).isEqualTo(ConfigSource.DYNAMIC_BROKER_CONFIG);
        assertThat(config(BROKER, OVERRIDES).isReadOnly()).isFalse();
        assertThat(config(ALL, OVERRIDES).value()).isEqualTo("127.0.0.1:1000");
        fails(alter(ALL, delete(OVERRIDES)), Errors.INVALID_REQUEST);
        try (var admin = io.tidemark.client.admin.Admin.create(CLUSTER.clientConfig())) {
            assertThat(admin.describeConnectionLimits())
                    .extracting(limit -> limit.getName() + "=" + limit.getValue())
                    .containsExactly(
                            "broker.1." + OVERRIDES + "=127.0.0.1:1000, 127.0.0.2:5",
                            PER_IP + "=0",
                            OVERRIDES + "=127.0.0.1:1000");
            assertThat(admin.describeConfigs(""))
                    .noneMatch(entry -> entry.getName().contains(PER_IP));
        }

        restart("true");
        assertThat(admits("127.0.0.3")).isFalse();

        restart("false");
        assertThat(admits("127.0.0.3")).isTrue();
        assertThat(config(BROKER, PER_IP).source()).isEqualTo(ConfigSource.DEFAULT_CONFIG);
        alter(ALL, delete(PER_IP), delete(OVERRIDES)).get();
        alter(BROKER, delete(OVERRIDES)).get();
        restart("true");
        assertThat(admits("127.0.0.3")).isTrue();
    }

    @Test
    void theLimitsInTheBrokersFileDecideWhetherAChangeLocksClientsOut() throws Exception {
        restart(Map.of(PER_IP, "0", OVERRIDES, "127.0.0.1:1000"));
        try {
            fails(alter(ALL, set(OVERRIDES, "127.0.0.2:0")), Errors.INVALID_REQUEST);
            alter(ALL, set(PER_IP, "0")).get();
            alter(ALL, delete(PER_IP)).get();
        } finally {
            restart(Map.of(PER_IP, String.valueOf(Integer.MAX_VALUE), OVERRIDES, ""));
        }
    }

    @Test
    void theTotalLimitRefusesOnlyNewConnections() throws Exception {
        assertThat(config(BROKER, "max.connections").isDefault()).isTrue();

        alter(BROKER, set("max.connections", "1")).get();
        boolean isAdmitted = admits("127.0.0.1");
        alter(BROKER, delete("max.connections")).get();

        assertThat(isAdmitted).isFalse();
        assertThat(admits("127.0.0.1")).isTrue();
    }

    @Test
    void aHostNameInAnOverrideIsResolved() throws Exception {
        // The admin client keeps the connection that it has.
        alter(BROKER, set(OVERRIDES, "localhost:0")).get();
        try {
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !admits("127.0.0.1"));
        } finally {
            alter(BROKER, delete(OVERRIDES)).get();
        }
    }

    @Test
    void anInvalidOrStaticSettingIsRefusedWithItsReason() {
        fails(alter(ALL, set(PER_IP, "many")), Errors.INVALID_REQUEST);
        fails(alter(ALL, set("max.connections", "0")), Errors.INVALID_REQUEST);
        fails(alter(BROKER, set(OVERRIDES, "no count")), Errors.INVALID_REQUEST);
        assertThatThrownBy(alter(ALL, set("num.shards", "2"))::get).hasMessageContaining("restart it");
    }

    @Test
    void theTiersRatesAreSetForAllBrokersOrOne() throws Exception {
        String rate = "remote.log.manager.fetch.max.bytes.per.second";
        alter(ALL, set(rate, "2000")).get();
        alter(BROKER, set(rate, "1000")).get();
        assertThat(config(BROKER, rate).value()).isEqualTo("1000");
        assertThat(config(BROKER, rate).isReadOnly()).isFalse();
        fails(alter(ALL, set(rate, "0")), Errors.INVALID_REQUEST);

        alter(BROKER, delete(rate)).get();
        assertThat(config(BROKER, rate).value()).isEqualTo("2000");
        alter(ALL, delete(rate)).get();
    }

    private static void restart(String usesStoredLimits) {
        restart(Map.of("max.connections.dynamic.enable", usesStoredLimits));
    }

    private static void restart(Map<String, String> changes) {
        CLUSTER.stop(1);
        CLUSTER.start(1, changes);
        CLUSTER.awaitReady();
    }

    private static boolean admits(String source) throws IOException {
        HostPort broker = HostPort.parse(CLUSTER.bootstrapServers());
        try (KafkaSocket socket =
                new KafkaSocket(new Socket(broker.host(), broker.port(), InetAddress.getByName(source), 0))) {
            try {
                socket.call(0, new ApiVersionsRequestData(), new ApiVersionsResponseData());
                return true;
            } catch (IOException closed) {
                return false;
            }
        }
    }

    private static KafkaFuture<Void> move(int partition, String directory) {
        return ADMIN.alterReplicaLogDirs(Map.of(new TopicPartitionReplica("moved", partition, 1), directory))
                .all();
    }

    private static AlterConfigOp set(String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), OpType.SET);
    }

    private static AlterConfigOp delete(String name) {
        return new AlterConfigOp(new ConfigEntry(name, ""), OpType.DELETE);
    }

    private static KafkaFuture<Void> alter(ConfigResource resource, AlterConfigOp... changes) {
        return ADMIN.incrementalAlterConfigs(Map.of(resource, List.of(changes))).all();
    }

    private static ConfigEntry config(ConfigResource resource, String name) throws Exception {
        return ADMIN.describeConfigs(List.of(resource))
                .all()
                .get()
                .values()
                .iterator()
                .next()
                .get(name);
    }

    private static void fails(KafkaFuture<?> result, Errors error) {
        assertThatThrownBy(result::get)
                .hasCauseExactlyInstanceOf(error.exception().getClass());
    }
}
