// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceAddress;
import io.tidemark.mirror.source.SourceTopic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A mirror's clients log in over both protocols with the same settings. */
@Tag("full")
@Timeout(180)
class SourceLoginTest {
    @Test
    void everyKindOfCredentialWorks(@TempDir Path directory) throws Exception {
        try (LoginCluster site = new LoginCluster(directory, Map.of())) {
            Path token = Files.writeString(directory.resolve("token"), site.token("alice", "tidemark", 600));
            ClientConfig password = site.cluster
                    .security()
                    .passwordConfig("alice", LoginCluster.PASSWORD)
                    .with("sasl.mechanism", "PLAIN");
            List<ClientConfig> valid = List.of(
                    site.cluster.clientConfig(),
                    password,
                    password.with("sasl.mechanism", "SCRAM-SHA-256"),
                    password.with("sasl.mechanism", "SCRAM-SHA-512"),
                    site.cluster.security().anonymousConfig().with("sasl.oauthbearer.token.file", token.toString()));
            for (String source : List.of(site.cluster.bootstrapServers(), "kafka://" + site.cluster.kafkaBootstrap())) {
                valid.forEach(config -> assertThat(topics(source, config)).contains(LoginCluster.TOPIC));
                assertThatThrownBy(() -> topics(source, password.with("sasl.password", "hunter2")))
                        .hasMessageContaining("password")
                        .hasMessageNotContaining("hunter2");
            }
        }
    }

    private static List<String> topics(String address, ClientConfig config) {
        Map<String, String> settings =
                new TreeMap<>(config.with("default.api.timeout.ms", "30000").values());
        settings.remove("bootstrap.servers");
        try (MirrorSource source = MirrorSource.open(SourceAddress.parse(address, settings))) {
            return source.topics().stream().map(SourceTopic::name).toList();
        }
    }
}
