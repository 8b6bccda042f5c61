// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.memory.ThreadCounts;
import io.tidemark.metadata.image.Endpoint;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeConfigTest {
    private static final Map<String, String> MINIMAL =
            Map.of("node.id", "1", "log.dirs", "/data", "controller.quorum.voters", "1@127.0.0.1:9093:9092");

    private static NodeConfig with(String key, String value) throws ConfigException {
        Map<String, String> values = new TreeMap<>(MINIMAL);
        values.put(key, value);
        return NodeConfig.load(null, Map.of(), values);
    }

    private static void assertRefused(String key, String value, String message) {
        assertThatThrownBy(() -> with(key, value))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(key)
                .hasMessageContaining(message)
                .hasMessageNotContaining("\n");
    }

    @Test
    void fillsInDefaults() throws ConfigException {
        NodeConfig config = NodeConfig.load(null, Map.of(), MINIMAL);

        assertThat(config.listener()).isEqualTo(new Endpoint("127.0.0.1", 9092));
        assertThat(config.sessionTimeoutMs()).isEqualTo(1_500);
        assertThat(config.effective())
                .containsEntry("min.insync.replicas", "2")
                .hasSize(NodeConfig.keys().size());
        assertThat(config.metricsListener()).isNull();
    }

    @Test
    void letsTheEnvironmentOverrideTheFileAndTheCallerBoth(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("node.properties");
        Files.writeString(
                file,
                "node.id=1\nlog.dirs=/data\ncontroller.quorum.voters=1@h:1:2,7@h:3:4\nnum.shards=3\nbroker.rack=a\n");

        NodeConfig config = NodeConfig.load(
                file,
                Map.of("TIDEMARK_NUM_SHARDS", "4", "TIDEMARK_NODE_ID", "5", "PATH", "/bin"),
                Map.of("node.id", "7"));

        assertThat(config.nodeId()).isEqualTo(7);
        assertThat(config.effective()).containsEntry("num.shards", "4").containsEntry("broker.rack", "a");
    }

    @Test
    void reportsTheDerivedShardCountAsADefaultAndDeclaresNone() throws ConfigException {
        NodeConfig config = NodeConfig.load(null, Map.of(), MINIMAL);
        NodeConfig.Key key = NodeConfig.keys().stream()
                .filter(each -> each.name().equals("num.shards"))
                .findFirst()
                .orElseThrow();

        assertThat(key.defaultText()).isEmpty();
        assertThat(config.effective())
                .containsEntry("num.shards", String.valueOf(ThreadCounts.ofJvm().shards()));
        assertThat(config.isDefault(key)).isTrue();
        assertThat(with("num.shards", "2").isDefault(key)).isFalse();
    }

    @Test
    void refusesAnUnknownKey() {
        assertRefused("num.shard", "2", "unknown config key");
    }

    @Test
    void refusesIllegalValues() {
        assertRefused("num.shards", "many", "must be a whole number");
        assertRefused("num.shards", "0", "must be 1 to 256");
        assertRefused("listeners", "nowhere", "must be HOST:PORT");
        assertRefused("process.roles", "observer", "must be broker, quorum or broker,quorum");
        assertRefused("controller.quorum.voters", "1@h", "is not a voter");
        assertRefused("node.id", "", "is not set");
        assertRefused("log.dirs", "", "is not set");
    }

    @Test
    void refusesHeartbeatsThatAreTooRareForTheLease() {
        assertRefused("broker.heartbeat.interval.ms", "1000", "at most half");
    }

    @Test
    void refusesAWildcardWithoutAnAdvertisedAddress() {
        assertRefused("listeners", "0.0.0.0:9092", "advertised.listeners is needed");
    }

    @Test
    void refusesAQuorumRoleThatNoVoterHas() {
        assertRefused("node.id", "9", "is not among controller.quorum.voters");
    }

    @Test
    void refusesAFileThatIsNotThere(@TempDir Path directory) throws IOException {
        assertThatThrownBy(() -> NodeConfig.load(directory.resolve("none"), Map.of(), MINIMAL))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("cannot read config file");
    }

    @Test
    void everyDefaultIsValid() throws ConfigException {
        Map<String, String> effective = with("node.id", "1").effective();

        assertThat(NodeConfig.load(null, Map.of(), effective).effective()).isEqualTo(effective);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            listeners                | a:1,b:2                | must be one HOST:PORT
            listeners                | SSL://a:1              | needs ssl.certificate.location
            metrics.listener         | a b:1                  | must be HOST:PORT
            advertised.listeners     | 0.0.0.0:9092           | wildcard
            advertised.listeners     | [::]:9092              | wildcard
            controller.quorum.voters | 1@a:1:2,1@b:1:2        | voter 1 is listed twice
            controller.quorum.voters | 1@a:1:2,2@a:1:3        | a:1 is listed twice
            controller.quorum.voters | 1@a:1:70000            | 65535
            controller.quorum.voters | 1@a:9093,2@b:9093:9092 | client port
            controller.quorum.voters | 1@PLAINTEXT://a:1:2    | without a scheme
            log.dirs                 | /data/one,/data/two    | must be one directory
            log.dirs                 | ~/data                 | not expanded
            log.dirs                 | "/data"                | remove the quotes
            log.dirs                 | /data # fast disk      | comment on its own line
            log.retention.ms         | 30                     | such as 30d
            log.retention.ms         | 0                      | -1 for no limit
            log.retention.bytes      | 500                    | such as 500GB
            delete.grace.ms          | 7                      | such as 7d
            log.retention.hours      | 0                      | must be -1 for no limit
            authorizer.mode          | audit                  | needs ssl.certificate.location
            authentication.required  | true                   | needs ssl.certificate.location
            sasl.enabled.mechanisms  | PLAIN                  | no effect without TLS
            sasl.enabled.mechanisms  | DIGEST-MD5             | must list only
            sasl.oauthbearer.expected.issuer   | idp                | all or none
            sasl.oauthbearer.jwks.endpoint.url | http://idp.invalid | only for localhost
            sasl.oauthbearer.jwks.endpoint.url | https://u:secret@idp.invalid | =https://[hidden]@idp.invalid is
            authorizer.class.name    | StandardAuthorizer     | set authorizer.mode=enforce
            super.users              | admin                  | User:NAME
            super.users              | User:a,User:b          | semicolons
            broker.id                | 2                      | conflicts with node.id
            NUM_SHARDS               | 2                      | did you mean num.shards?
            retention.ms             | 2                      | did you mean log.retention.ms?
            """)
    void namesTheCauseOfAMistake(String key, String value, String message) {
        assertRefused(key, value, message);
    }

    @Test
    void takesATinyLimitThatHasAUnit() throws Exception {
        assertThat(with("log.retention.ms", "30ms").effective()).containsEntry("log.retention.ms", "30");
        assertThat(with("log.retention.bytes", "500B").effective()).containsEntry("log.retention.bytes", "500");
    }

    @Test
    void showsInvisibleCharacters() {
        assertRefused("num.shards", "1\n2\u00a0", "1<U+000A>2<U+00A0>");
    }

    @Test
    void keepsUsingAnExistingDirectoryWithAnOddName(@TempDir Path directory) throws Exception {
        Path odd = Files.createDirectory(directory.resolve("one,two"));

        assertThat(with("log.dirs", odd.toString()).dataDirectory()).isEqualTo(odd);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsKafkaSpellingsFromAFileSavedOnWindows(String charset, @TempDir Path directory) throws Exception {
        String text = """
                # comment
                broker.id=1
                log.dir=/data
                process.roles=broker,controller
                controller.quorum.voters=1@h:9093:9092
                listeners=PLAINTEXT://:9092,CONTROLLER://:9093
                advertised.listeners=PLAINTEXT://h:9092
                log.retention.hours=1
                log.retention.minutes=2
                log.roll.ms=7d
                log.retention.bytes=1GB
                """;
        Path file = Files.write(
                directory.resolve("server.properties"),
                ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(Charset.forName(charset)));

        assertThat(NodeConfig.load(file, Map.of(), Map.of()).effective())
                .containsEntry("node.id", "1")
                .containsEntry("log.dirs", "/data")
                .containsEntry("process.roles", "broker,quorum")
                .containsEntry("listeners", "0.0.0.0:9092")
                .containsEntry("controller.listener", "0.0.0.0:9093")
                .containsEntry("advertised.listeners", "h:9092")
                .containsEntry("log.retention.ms", "120000")
                .containsEntry("log.roll.ms", "604800000")
                .containsEntry("log.retention.bytes", "1000000000");
        assertThat(NodeConfig.load(file, Map.of(), Map.of("log.retention.hours", "-1"))
                        .effective())
                .containsEntry("log.retention.ms", "-1");
        assertThat(NodeConfig.load(file, Map.of(), Map.of("log.retention.hours", "0", "log.retention.minutes", "30"))
                        .effective())
                .containsEntry("log.retention.ms", "1800000");
    }

    @Test
    void reportsAllProblemsTogetherWithTheirSources() {
        assertThatThrownBy(() -> NodeConfig.load(
                        null,
                        Map.of("TIDEMARK_NUM_SHARDS", "0"),
                        Map.of("log.cleanup.policy", "compact", "max.message.bytes", "8")))
                .hasMessageContainingAll(
                        "3 problems",
                        "TIDEMARK_NUM_SHARDS: num.shards=0",
                        "--set: unknown config key \"max.message.bytes\"; use message.max.bytes",
                        "tidemark config set cleanup.policy=VALUE");
    }

    @Test
    void readsAnIpv6Address() throws ConfigException {
        assertThat(with("listeners", "[::1]:9092").listener()).isEqualTo(new Endpoint("::1", 9092));
    }
}
