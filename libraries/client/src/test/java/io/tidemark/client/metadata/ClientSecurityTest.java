// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClientSecurityTest {
    private static final ClientConfig BASE = ClientConfig.of("127.0.0.1:1");

    @ParameterizedTest
    @CsvSource({
        "sasl.password=hunter2, needs sasl.username",
        "sasl.username=a, needs sasl.username and either",
        "sasl.username=User:a sasl.password=hunter2, colon",
        "sasl.username=a sasl.password=hunter2 security.protocol=plaintext, only over TLS",
        "sasl.username=a sasl.password=hunter2 sasl.oauthbearer.token=hunter2, only one of",
        "sasl.username=a sasl.password=hunter2 sasl.mechanism=OAUTHBEARER, needs a token",
        "sasl.username=a sasl.password.file=absent, no such file",
        "sasl.oauthbearer.token=\"hunter2\", without quotes",
        "security.protocol=SASL_SSL, or a token",
        "sasl.jaas.config=hunter2, use sasl.username",
        "ssl.key.location=k, needs ssl.certificate.location"
    })
    void invalidSettingsAreExplainedWithoutTheSecret(String settings, String reason) {
        Map<String, String> values = new TreeMap<>(BASE.values());
        Stream.of(settings.split(" ")).map(each -> each.split("=")).forEach(pair -> values.put(pair[0], pair[1]));

        assertThatThrownBy(() -> Connections.of(new ClientConfig(values)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void toStringHidesSecrets() {
        assertThat(BASE.with("sasl.password", "hunter2")
                        .with("ssl.key.password", "hunter2")
                        .with("sasl.oauthbearer.token", "hunter2")
                        .toString())
                .contains("127.0.0.1:1")
                .doesNotContain("hunter2");
    }

    @Test
    void aSecuritySettingTurnsTlsOn() {
        assertThat(new ClientSecurity(BASE).usesTls()).isFalse();
        assertThat(new ClientSecurity(BASE.with("ssl.ca.location", "ca.pem")).usesTls())
                .isTrue();
        assertThat(new ClientSecurity(BASE.withTokenSupplier(() -> "t").with("acks", "1")).usesTls())
                .isTrue();
    }

    @Test
    void aFileMayHaveTheNamesOfLibrdkafka(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(
                directory.resolve("c.properties"),
                "metadata.broker.list=a:9092\nsasl.mechanisms=PLAIN\nssl.client.auth=required\n");
        assertThat(ClientProperties.read(file))
                .hasSize(2)
                .containsEntry("bootstrap.servers", "a:9092")
                .containsEntry("sasl.mechanism", "PLAIN");
    }

    @Test
    void pathsInAFileStartAtItsDirectory(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("c.properties"), "\uFEFFssl.ca.location = ca.pem \r\n");
        assertThat(ClientProperties.read(file))
                .containsEntry("ssl.ca.location", directory.resolve("ca.pem").toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"sasl.password=\nhunter2==", "sasl.password=\nhunter2:x", "hunter2 and more"})
    void aSecretOnItsOwnLineIsNotQuoted(String text, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("c.properties"), text);
        assertThatThrownBy(() -> ClientProperties.read(file))
                .hasMessageContaining("SETTING=VALUE")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void aFileForKafkasToolsIsUnderstood(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("c.properties"), """
                security.protocol=SASL_SSL
                sasl.mechanism=SCRAM-SHA-512
                sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\
                    username=alice password='a "b;=/';
                ssl.truststore.type=JKS
                ssl.truststore.location=ca.jks
                ssl.truststore.password=changeit
                ssl.enabled.protocols=TLSv1.2,TLSv1.3
                """);

        assertThat(ClientProperties.read(file))
                .isEqualTo(Map.of(
                        "security.protocol",
                        "SASL_SSL",
                        "sasl.mechanism",
                        "SCRAM-SHA-512",
                        "sasl.username",
                        "alice",
                        "sasl.password",
                        "a \"b;=/",
                        "ssl.ca.location",
                        directory.resolve("ca.jks").toString(),
                        "ssl.truststore.password",
                        "changeit"));
    }

    @Test
    void aStoreThatIsNotBesideTheFileIsFoundWhereKafkaLooks(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(
                directory.resolve("c.properties"), "ssl.truststore.location=pom.xml\nssl.key.location=pom.xml\n");
        Path beside = directory.resolve("pom.xml");

        assertThat(ClientProperties.read(file))
                .containsEntry(
                        "ssl.ca.location", Path.of("pom.xml").toAbsolutePath().toString())
                .containsEntry("ssl.key.location", beside.toString());
        Files.createFile(beside);
        assertThat(ClientProperties.read(file)).containsEntry("ssl.ca.location", beside.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "ssl.truststore.certificates, ssl.ca.location",
        "ssl.ca.pem, ssl.ca.location",
        "ssl.keystore.certificate.chain, ssl.certificate.location",
        "ssl.certificate.pem, ssl.certificate.location",
        "ssl.keystore.key, ssl.key.location",
        "ssl.key.pem, ssl.key.location"
    })
    void inlinePemIsRefusedWithTheSettingToUse(String name, String instead, @TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("c.properties"), name + "=-----BEGIN hunter2\nhunter2\n");

        assertThatThrownBy(() -> ClientProperties.read(file))
                .hasMessageContainingAll(name, "name it in " + instead)
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "MODULE required username=a password=hunter2",
                "MODULE required password=hunter2;",
                "MODULE required username=a password=hunter2 tokenauth=true;",
                "Krb5LoginModule required username=a password=hunter2;",
                "MODULE required username=a password=hunter2;\nsasl.password=other"
            })
    void anUnusableJaasConfigIsExplainedWithoutTheSecret(String jaas, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(
                directory.resolve("c.properties"),
                "sasl.jaas.config="
                        + jaas.replace("MODULE", "org.apache.kafka.common.security.plain.PlainLoginModule"));

        assertThatThrownBy(() -> ClientProperties.read(file))
                .hasMessageContaining("sasl.jaas.config")
                .hasMessageNotContaining("hunter2");
    }
}
