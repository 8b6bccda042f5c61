// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterAccessTest {
    private final Path directory;

    ClusterAccessTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        Files.writeString(
                ClusterDirectory.file(directory),
                "{\"clusterId\": \"east\", \"bootstrap\": \"127.0.0.1:1,127.0.0.1:2\"}");
        Files.writeString(directory.resolve("client.properties"), "sasl.username=admin\nsasl.password=hunter2");
    }

    @Test
    void aDirectorysCredentialsGoOnlyToItsOwnNodes() {
        assertThat(settings(null, Map.of("linger.ms", "1"))).containsKey("sasl.password");
        assertThat(settings("127.0.0.1:2", Map.of())).containsKey("sasl.password");
        assertThat(settings("127.0.0.1:2,127.0.0.1:3", Map.of())).doesNotContainKey("sasl.password");
        assertThat(settings(null, Map.of("bootstrap.servers", "127.0.0.1:3")))
                .containsEntry("bootstrap.servers", "127.0.0.1:1,127.0.0.1:2");
    }

    @Test
    void ownSecuritySettingsReplaceTheAdministrators() {
        assertThat(settings(null, Map.of("security.protocol", "SSL")))
                .doesNotContainKeys("sasl.username", "sasl.password");
    }

    @Test
    void twoVariablesMustNameTheSameCluster() throws IOException {
        Path other = Files.writeString(directory.resolve("other.properties"), "bootstrap.servers=127.0.0.1:3");
        Path same = Files.writeString(directory.resolve("same.properties"), "bootstrap.servers=127.0.0.1:2");

        assertThatThrownBy(() -> ClusterAccess.ofEnvironment(other, directory, Map.of()))
                .hasMessageContainingAll("$TIDEMARK_CLUSTER", "$TIDEMARK_CLIENT_CONFIG", "127.0.0.1:3");
        assertThatThrownBy(() -> ClusterAccess.ofEnvironment(other, directory.resolve("typo"), Map.of()))
                .hasMessageContaining("contains no cluster");
        assertThat(ClusterAccess.ofEnvironment(same, directory, Map.of())
                        .clientConfig(Map.of())
                        .values())
                .containsEntry("bootstrap.servers", "127.0.0.1:2")
                .containsEntry("cluster.id", "east")
                .doesNotContainKey("sasl.password");
        assertThat(ClusterAccess.ofEnvironment(other, null, Map.of()).bootstrap())
                .isEqualTo("127.0.0.1:3");
        assertThat(ClusterAccess.ofEnvironment(other, directory, Map.of("bootstrap.servers", "127.0.0.1:4"))
                        .bootstrap())
                .isEqualTo("127.0.0.1:4");
    }

    @Test
    void anEmptyVariableDoesNotSelectTheDefaultCluster() {
        assertThat(ClusterDirectory.named(Map.of())).isNull();
        assertThatThrownBy(() -> ClusterDirectory.named(Map.of("TIDEMARK_CLUSTER", "")))
                .hasMessageContaining("$TIDEMARK_CLUSTER is empty");
    }

    @Test
    void aSecretIsRefusedAsAnArgument() {
        assertThatThrownBy(() -> settings(null, Map.of("sasl.password", "hunter2")))
                .hasMessageContaining("must not be an argument")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void aSourceHasNoDefaultAddress() {
        assertThatThrownBy(() -> ClusterAccess.ofSource(null, null, directory.resolve("client.properties")))
                .hasMessageContaining("has no bootstrap.servers");
    }

    @Test
    void aFileMayHoldTheSettingsOfOtherPrograms() throws IOException {
        assertThat(fromFile("""
                        client.dns.lookup=use_all_dns_ips
                        session.timeout.ms=45000
                        key.serializer=org.example.Keys
                        interceptor.classes=
                        retries=3
                        schema.registry.ssl.truststore.location=registry.jks
                        linger.ms=7
                        """)).containsEntry("linger.ms", "7").doesNotContainKeys("retries", "key.serializer");
        assertThatThrownBy(() -> settings(null, Map.of("no.such", "1"))).hasMessageContaining("no.such");
    }

    @Test
    void aCommandTakesNeitherAnApplicationsTransactionalIdNorItsStart() throws IOException {
        assertThat(fromFile("transactional.id=billing-1\nauto.offset.reset=by_duration:PT1H"))
                .doesNotContainKeys("transactional.id", "auto.offset.reset");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssl.cipher.suites",
                "sasl.login.class",
                "consumer.security.protocol",
                "securty.protocol",
                "SECURITY_PROTOCOL",
                "config.providers",
                "bootstrap.server",
                "spring.kafka.bootstrap-servers",
                "isolation.levle"
            })
    void aSettingThatMayChooseTheClusterOrProtectTheConnectionIsNotSkipped(String name) {
        assertThatThrownBy(() -> fromFile("linger.ms=1\n" + name + "=x")).hasMessageContaining(name);
    }

    @Test
    void aProfileIsAFileWithAddresses() throws IOException {
        Path profiles = Files.createDirectories(directory.resolve(".config/tidemark/profiles"));
        Path east = Files.writeString(profiles.resolve("east.properties"), "bootstrap.servers=east:9092");
        Path blank = Files.writeString(profiles.resolve("blank.properties"), "linger.ms=1");
        Map<String, String> home = Map.of("HOME", directory.toString());

        assertThat(ClientFile.ofProfile("east", home)).isEqualTo(east);
        assertThat(ClientFile.ofProfile("east", Map.of("XDG_CONFIG_HOME", directory + "/.config")))
                .isEqualTo(east);
        assertThat(ClusterAccess.ofProfile(east, Map.of()).bootstrap()).isEqualTo("east:9092");
        assertThatThrownBy(() -> ClusterAccess.ofProfile(blank, Map.of()))
                .hasMessageContaining("has no bootstrap.servers");
        assertThatThrownBy(() -> ClientFile.ofProfile("west", home)).hasMessageContaining("one of blank, east");
        assertThatThrownBy(() -> ClientFile.ofProfile("../east", home)).hasMessageContaining("must be a name");
    }

    private Map<String, String> fromFile(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("app.properties"), text);
        return ClusterAccess.of("127.0.0.1:1", null, file, Map.of())
                .clientConfig(Map.of())
                .values();
    }

    private Map<String, String> settings(@Nullable String servers, Map<String, String> overrides) {
        return ClusterAccess.of(servers, directory, null, overrides)
                .clientConfig(Map.of())
                .values();
    }
}
