// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that were written for Kafka's brokers. */
class ServerPropertiesTest {
    private static final String COMMON = """
            num.network.threads=3 num.io.threads=8 socket.send.buffer.bytes=102400 socket.receive.buffer.bytes=102400
            socket.request.max.bytes=104857600 log.dirs=/data num.partitions=4 num.recovery.threads.per.data.dir=1
            offsets.topic.replication.factor=1 transaction.state.log.replication.factor=1 transaction.state.log.min.isr=1
            log.retention.hours=48 log.segment.bytes=1073741824 log.retention.check.interval.ms=300000
            """;
    private static final String KRAFT = COMMON + """
            process.roles=broker,controller node.id=1 listeners=PLAINTEXT://:9092,CONTROLLER://:9093
            inter.broker.listener.name=PLAINTEXT controller.listener.names=CONTROLLER
            advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
            listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL
            """;
    private static final String KAFKA_4 = KRAFT + """
            controller.quorum.bootstrap.servers=localhost:9093 share.coordinator.state.topic.replication.factor=1
            share.coordinator.state.topic.min.isr=1
            """;
    private static final String ZOOKEEPER =
            COMMON + "broker.id=0 zookeeper.connect=localhost:2181 zookeeper.connection.timeout.ms=18000 ";

    private static NodeConfig load(String settings) throws ConfigException {
        Map<String, String> values = new TreeMap<>();
        for (String setting : settings.strip().split("\\s+", -1)) {
            String[] halves = setting.split("=", 2);
            values.put(halves[0], halves[1]);
        }
        return NodeConfig.load(null, Map.of(), values);
    }

    @Test
    void aSingleNodeStartsAsItsOwnQuorum() throws ConfigException {
        Map<String, String> voters = Map.of(
                KAFKA_4,
                "1@localhost:9093:9092",
                KRAFT + "controller.quorum.voters=1@localhost:9093",
                "1@localhost:9093:9092",
                ZOOKEEPER,
                "0@127.0.0.1:9093:9092");
        for (Map.Entry<String, String> file : voters.entrySet()) {
            NodeConfig config = load(file.getKey());

            assertThat(config.effective())
                    .containsEntry("controller.quorum.voters", file.getValue())
                    .containsEntry("log.retention.ms", "172800000")
                    .containsEntry("num.partitions", "4")
                    .hasSameSizeAs(NodeConfig.keys());
            assertThat(String.join("\n", config.warnings()))
                    .contains(file.getValue(), "num.io.threads, num.network.threads", "have no effect");
            assertThat(NodeConfig.load(null, Map.of(), config.effective()).warnings())
                    .isEmpty();
        }
    }

    @Test
    void votersGetTheClientPortOfThisVoter() throws ConfigException {
        assertThat(load(KRAFT
                                + "advertised.listeners=PLAINTEXT://a:19092 controller.quorum.voters=1@a:9093,2@[::2]:9093")
                        .effective())
                .containsEntry("controller.quorum.voters", "1@a:9093:19092,2@[::2]:9093:19092");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                KAFKA_4 + "controller.quorum.bootstrap.servers=localhost:9093,b:9093",
                KAFKA_4 + "controller.quorum.bootstrap.servers=b:9093",
                KAFKA_4 + "controller.quorum.bootstrap.servers=localhost:9193",
                KAFKA_4 + "advertised.listeners=PLAINTEXT://b:9092",
                KAFKA_4 + "process.roles=broker",
                KRAFT + "process.roles=broker controller.quorum.voters=7@c:9093",
                ZOOKEEPER + "zookeeper.connect=z:2181",
                ZOOKEEPER + "listeners=PLAINTEXT://a:9092"
            })
    void aNodeThatMayHavePeersNeedsTheirAddresses(String file) {
        assertThatThrownBy(() -> load(file)).hasMessageContainingAll("controller.quorum.voters", "QUORUM_PORT:PORT");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            auto.leader.rebalance.enable=false     | always return to their preferred replicas
            replica.selector.class=Rack            | client.rack
            compression.type=lz4                   | tidemark config set compression.type=VALUE
            unclean.leader.election.enable=false   | tidemark config set unclean
            log.cleanup.policy=delete              | default
            metadata.log.dir=/metadata             | in log.dirs
            log.message.timestamp.after.max.ms=3600000                  | nothing beyond the default
            log.message.timestamp.after.max.ms=9223372036854775807      | config set message.timestamp.after.max.ms
            log.message.timestamp.difference.max.ms=9223372036854775807 | config set message.timestamp.after.max.ms
            transaction.state.log.min.isr=2        | min.insync.replicas
            zookeeper.ssl.keystore.password=hidden | controller.quorum.voters
            """)
    void warnsOfAKeyThatChangesNothing(String setting, String reason) throws ConfigException {
        assertThat(load(KAFKA_4 + setting).warnings())
                .anySatisfy(line -> assertThat(line).contains(setting.split("=", -1)[0], "no effect", reason))
                .noneMatch(line -> line.contains("hidden"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log.cleanup.policy=compact",
                "log.cleaner.enable=false",
                "log.cleaner.min.compaction.lag.ms=1000",
                "log.message.timestamp.type=LogAppendTime",
                "log.flush.interval.messages=1",
                "transaction.state.log.min.isr=3",
                "transaction.state.log.min.isr=2 min.insync.replicas=1",
                "share.coordinator.state.topic.min.isr=3",
                "authorizer.class.name=StandardAuthorizer",
                "create.topic.policy.class.name=Policy",
                "security.inter.broker.protocol=SSL",
                "ssl.client.auth=required",
                "ssl.enabled.protocols=TLSv1.3",
                "max.connection.creation.rate=10",
                "num.io.thread=8",
                "delete.topics.enable=false",
                "num.io.threads=8delete.topic.enable=false"
            })
    void refusesAKeyThatProtectsSomethingOrMayBeMisspelled(String setting) {
        assertThatThrownBy(() -> load(KAFKA_4 + setting)).hasMessageContaining(setting.split("=", -1)[0]);
    }
}
