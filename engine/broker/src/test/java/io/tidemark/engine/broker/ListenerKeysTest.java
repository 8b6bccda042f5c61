// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.broker.config.ListenerConfig;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.tls.NodeFiles;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenerKeysTest {
    private static final String TLS = "ssl.certificate.location=n.pem ssl.key.location=n.key ssl.ca.location=ca.crt ";
    private static final String TWO = "listeners=a:1,OUT://b:2 ";

    /** Takes KEY=VALUE pairs separated by spaces. Those in upper case are environment variables. */
    private static NodeConfig load(String text) throws ConfigException {
        Map<String, String> environment = new HashMap<>();
        Map<String, String> settings =
                new HashMap<>(Map.of("node.id", "1", "log.dirs", "data", "controller.quorum.voters", "1@a:9093:1"));
        for (String pair : text.strip().split("\\s+", -1)) {
            String[] halves = pair.split("=", 2);
            (pair.startsWith("TIDEMARK_") ? environment : settings).put(halves[0], halves[1]);
        }
        return NodeConfig.load(null, environment, settings);
    }

    private static ListenerConfig only(NodeConfig config) {
        List<ListenerConfig> named = ConfigKey.LISTENER_ROLES.named(config.values());
        assertThat(named).hasSize(1);
        return named.get(0);
    }

    @Test
    void readsKafkasListsFromTheEnvironment() throws ConfigException {
        NodeConfig config = load("""
                TIDEMARK_LISTENERS=PLAINTEXT://:19092,CTRL://:9093,PLAINTEXT_HOST://:9092
                TIDEMARK_ADVERTISED_LISTENERS=PLAINTEXT://a:19092,PLAINTEXT_HOST://localhost:29092,CTRL://a:9093
                TIDEMARK_LISTENER_SECURITY_PROTOCOL_MAP=CTRL:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT,SSL:SSL
                TIDEMARK_INTER_BROKER_LISTENER_NAME=PLAINTEXT
                TIDEMARK_CONTROLLER_LISTENER_NAMES=CTRL
                """);

        assertThat(config.listener()).isEqualTo(new Endpoint("0.0.0.0", 19092));
        assertThat(config.advertisedListener()).isEqualTo(new Endpoint("a", 19092));
        assertThat(config.raftListener()).isEqualTo(new Endpoint("0.0.0.0", 9093));
        assertThat(only(config).bind()).isEqualTo(new Endpoint("0.0.0.0", 9092));
        assertThat(KafkaSettings.advertised(config)).containsEntry("PLAINTEXT_HOST", new Endpoint("localhost", 29092));
        assertThat(NodeConfig.load(null, Map.of(), config.effective()).effective())
                .isEqualTo(config.effective());
    }

    @Test
    void aListenerHasItsOwnCertificateUnderAnySpellingOfItsName() throws ConfigException {
        NodeConfig config = load(TLS + """
                listeners=a:1,Out-Side://b:2 listener.security.protocol.map=out_side:sasl_ssl
                TIDEMARK_LISTENER_NAME_OUT_SIDE_SSL_CERTIFICATE_LOCATION=public.pem
                listener.name.OUT-SIDE.sasl.enabled.mechanisms=plain
                """);

        assertThat(only(config).tls(false).files())
                .isEqualTo(new NodeFiles(
                        Path.of("public.pem"), Path.of("public.pem"), Path.of("ca.crt"), null, null, null, null));
        assertThat(only(config).logins().mechanisms()).containsExactly("PLAIN");
        assertThat(only(config).logins().required()).isTrue();
        assertThat(NodeConfig.load(null, Map.of(), config.effective()).effective())
                .isEqualTo(config.effective());
    }

    @Test
    void withoutAProtocolAListenerHasTheNodesSecurity() throws ConfigException {
        ListenerConfig secured = only(load(TLS + TWO + "authentication.required=true"));

        assertThat(secured.allowsPlaintext()).isFalse();
        assertThat(secured.requiresLogin()).isTrue();
        assertThat(only(load(TWO)).allowsTls()).isFalse();
    }

    @Test
    void thePlaintextPrefixStillDoesNotTurnOffTls() throws ConfigException {
        assertThat(ConfigKey.TLS.allowsPlaintextClients(
                        load(TLS + "listeners=PLAINTEXT://a:1").values()))
                .isFalse();
    }

    @Test
    void reportsAnExposedPlaintextListenerOfANodeWithTls() throws ConfigException {
        NodeConfig config = load(TLS + """
                listeners=127.0.0.1:1,OUT://:2,NEAR://127.0.0.1:3 advertised.listeners=OUT://b:2 MAP=OUT:PLAINTEXT,NEAR:PLAINTEXT
                controller.listener=127.0.0.1:9093
                """.replace("MAP", "listener.security.protocol.map"));

        assertThat(new SecurityPosture(config, null).describe().getPlaintextListenersList())
                .containsExactly("OUT");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            listeners=IN://a:1,OUT://b:2                            | set inter.broker.listener.name
            TWO inter.broker.listener.name=INN                      | one of [PLAINTEXT, OUT]
            TWO inter.broker.listener.name=OUT                      | only the listener for nodes may lack a name
            listeners=CONTROLLER://a:9093                           | add a port for gRPC
            listeners=OUT://a:1,out://b:2                           | with different names
            listeners=a:1,OUT://b:1                                 | has the port of the listener for nodes
            listeners=a:1,OUT://:2                                  | advertised.listeners needs OUT://HOST:PORT
            listeners=a:1,9://b:2                                   | must start with a letter
            listeners=a:1,A://a:2,B://a:3,C://a:4,D://a:5,E://a:6,F://a:7,G://a:8,H://a:9,I://a:10 | more than 8
            listeners=a:1,KAFKA://b:2 kafka.listener=b:3            | the name KAFKA stands for kafka.listener
            TWO process.roles=quorum                                | add the broker role
            TWO advertised.listeners=OTU://b:2                      | which listeners lacks
            TWO advertised.listeners=OUT://:2                       | wildcard
            TWO advertised.listeners=CONTROLLER://b:9093            | advertised by controller.quorum.voters
            TWO MAP=OTU:SSL                                         | no protocol for the listener OUT
            TWO MAP=OUT:TLS                                         | as NAME:PROTOCOL
            TWO MAP=OUT:SASL_SSL                                    | for the node itself
            TWO MAP=OUT:PLAINTEXT,CONTROLLER:SSL                    | ssl.node.mode=require
            TLS TWO MAP=OUT:SSL,PLAINTEXT:PLAINTEXT                 | this node requires TLS
            TLS listeners=SASL_SSL://a:1                            | needs authentication.required=true
            TLS TWO MAP=OUT:PLAINTEXT authentication.required=true  | listener.name.out.authentication.required=false
            TLS TWO MAP=OUT:SASL_SSL OWN.authentication.required=false | always requires a login
            TLS TWO MAP=OUT:SASL_PLAINTEXT OWN.sasl.enabled.mechanisms=PLAIN | no usable mechanism
            TLS TWO MAP=OUT:PLAINTEXT OWN.ssl.certificate.location=p | would not use its certificate
            TLS TWO MAP=OUT:SASL_SSL OWN.ssl.client.ca.location=p   | asks clients for no certificate
            TLS TWO MAP=OUT:PLAINTEXT OWN.ssl.client.ca.location=p  | asks clients for no certificate
            TLS TWO MAP=OUT:SASL_SSL OWN.ssl.principal.mapping.rules=DEFAULT | asks clients for no certificate
            TLS TWO MAP=OUT:PLAINTEXT OWN.sasl.enabled.mechanisms=SCRAM-SHA-256 | requires no login
            TLS kafka.listener=b:3 MAP=KAFAK:SASL_SSL               | no protocol for the listener KAFKA
            TLS ssl.client.auth=required                            | authentication.required=true
            TLS TWO OWN.ssl.key.location=p                          | needs listener.name.out.ssl.certificate.location
            TLS TWO OWN.ssl.certificate.location=                   | is empty
            TLS TWO OWN.ssl.provider=x                              | listener.name.out.ssl.provider=x is invalid
            TLS TWO OWN.ssl.keystore.location=p                     | a listener can set ssl.certificate.location
            TLS TWO TIDEMARK_LISTENER_NAME_OUT_SSL_CERT=p           | TIDEMARK_LISTENER_NAME_OUT_SSL_CERT: unknown
            TLS TWO listener.name.otu.ssl.provider=jdk              | has no listener OTU
            TLS TWO listener.name.plaintext.ssl.provider=jdk        | remove the prefix
            TLS TWO listener.name.=x                                | unknown config key
            ssl.node.identity=spiffe://a/{id}                       | without it, TLS is off
            """)
    void refusesWhatCannotWorkOrWouldBeWeakerThanStated(String settings, String reason) {
        assertThatThrownBy(() -> load(settings.replace("TLS ", TLS)
                        .replace("TWO ", TWO)
                        .replace("MAP=", "listener.security.protocol.map=")
                        .replace("OWN.", "listener.name.out.")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(reason);
    }
}
