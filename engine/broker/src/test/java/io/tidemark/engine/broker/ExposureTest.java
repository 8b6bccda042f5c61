// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node listens beyond loopback only with TLS, logins and ACLs, or with {@code insecure=true}. */
class ExposureTest {
    private static final String TLS = "ssl.certificate.location=node.pem ssl.ca.location=ca.crt";
    private static final String SECURED =
            TLS + " authentication.required=true authorizer.mode=enforce super.users=User:admin";
    private static final String NAMED =
            " listeners=IN://127.0.0.1:9092,OUT://192.0.2.1:9095 inter.broker.listener.name=IN";

    @TempDir
    Path directory = Path.of("");

    private NodeConfig config(String settings) throws ConfigException {
        Map<String, String> all = new HashMap<>(Map.of(
                "node.id", "1",
                "cluster.id", "exposed",
                "log.dirs", directory.toString(),
                "listeners", "127.0.0.1:9092",
                "controller.quorum.voters", "1@127.0.0.1:9093:9092"));
        for (String setting : settings.split(" ", -1)) {
            all.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
        }
        return NodeConfig.load(null, Map.of(), all);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "listeners=192.0.2.1:9092",
                "listeners=0.0.0.0:9092 advertised.listeners=localhost:9092",
                "listeners=[::]:9092 advertised.listeners=localhost:9092",
                "listeners=127.0.0.1:9092,CONTROLLER://:9093",
                "listeners=IN://127.0.0.1:9092,OUT://192.0.2.1:9095 inter.broker.listener.name=IN",
                "kafka.listener=192.0.2.1:9095",
                "metrics.listener=0.0.0.0:9094",
                "controller.listener=0.0.0.0:9093",
                "controller.quorum.voters=1@192.0.2.1:9093:9092",
                "listeners=192.0.2.1:9092 process.roles=quorum"
            })
    void anyOpenPortIsRefusedUnlessTheRiskIsAccepted(String settings) throws ConfigException {
        assertThatThrownBy(config(settings)::checkExposure)
                .hasMessageContainingAll("without requiring TLS", "insecure=true")
                .satisfies(refusal -> assertThat(refusal.getMessage()).hasLineCount(2));

        config(settings + " insecure=true").checkExposure();
        config(settings + " " + SECURED).checkExposure();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    ssl.allow.plaintext.clients=true                  | TLS
                    authentication.required=false                     | logins
                    authorizer.mode=audit                             | ACLs
                    authentication.required=false authorizer.mode=off | logins or ACLs
                    """)
    void eachProtectionIsNeeded(String lowered, String missing) throws ConfigException {
        String settings = "listeners=192.0.2.1:9092 " + SECURED + " " + lowered;

        assertThatThrownBy(config(settings)::checkExposure).hasMessageContaining("requiring " + missing + ";");
        assertThat(new SecurityPosture(config(settings + " insecure=true"), null).warning())
                .hasValueSatisfying(warning -> assertThat(warning).contains("192.0.2.1:9092 without requiring"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    listener.security.protocol.map=IN:SSL,OUT:SASL_PLAINTEXT | TLS
                    listener.name.out.authentication.required=false          | logins
                    """)
    void aListenerCannotUndoTheSecurityOfItsNode(String lowered, String missing) throws ConfigException {
        assertThatThrownBy(config(SECURED + NAMED + " " + lowered)::checkExposure)
                .hasMessageContaining("192.0.2.1:9095 without requiring " + missing + ";");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "listeners=localhost:9092",
                "listeners=[::1]:9092",
                "metrics.listener=127.0.0.1:9094",
                "controller.listener=0.0.0.0:9093 " + TLS,
                "controller.listener=0.0.0.0:9093 process.roles=broker"
            })
    void portsThatGiveOtherMachinesNoAccessNeedNothing(String settings) throws ConfigException {
        config(settings).checkExposure();
        assertThat(new SecurityPosture(config(settings), null).warning()).isEmpty();
    }

    @Test
    void aRefusedNodeWritesNothing() throws ConfigException {
        NodeConfig config = config("listeners=192.0.2.1:9092 format.if.empty=true");

        assertThatThrownBy(() -> Node.start(config))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("insecure=true");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aSecuredNodeAsksToRemoveTheSetting() throws ConfigException {
        NodeConfig config = config("listeners=192.0.2.1:9092 insecure=true " + SECURED);

        assertThat(new SecurityPosture(config, null).warning().orElseThrow()).contains("remove it");
    }
}
