// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.security.kerberos.KerberosService;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KerberosKeysTest {
    private static final String MODULE = "com.sun.security.auth.module.Krb5LoginModule required";
    private static final String ENTRY =
            MODULE + " useKeyTab=true storeKey=true keyTab=\"/etc/kafka.keytab\" principal=\"kafka/b@EXAMPLE.TEST\";";
    private static final String JAAS = "listener.name.out.gssapi.sasl.jaas.config";

    /** A node whose listener OUT has Kerberos. An empty value removes a setting. */
    private static List<KerberosService> load(Map<String, String> changes) throws ConfigException {
        Map<String, String> settings = new HashMap<>(Map.of(
                "node.id", "1",
                "log.dirs", "data",
                "controller.quorum.voters", "1@a:9093:1",
                "ssl.certificate.location", "n.pem",
                "ssl.ca.location", "ca.crt",
                "listeners", "a:1,OUT://b:2",
                "listener.security.protocol.map", "OUT:SASL_PLAINTEXT",
                "sasl.enabled.mechanisms", "GSSAPI",
                "sasl.kerberos.service.name", "kafka"));
        settings.put(JAAS, ENTRY);
        settings.putAll(changes);
        settings.values().removeIf(String::isEmpty);
        return ConfigKey.LOGIN.kerberos.inUse(
                NodeConfig.load(null, Map.of(), settings).values());
    }

    @Test
    void readsKafkasSettingsOfAListener() throws ConfigException {
        assertThat(load(Map.of("listener.name.out.connections.max.reauth.ms", "1h")))
                .extracting(KerberosService::principal, KerberosService::keytab, KerberosService::sessionMs)
                .containsExactly(tuple("kafka/b@EXAMPLE.TEST", Path.of("/etc/kafka.keytab"), 3_600_000L));
    }

    @Test
    void theListenerOfNodesTakesKerberosSettingsUnderItsPrefix() throws ConfigException {
        assertThat(load(Map.of(
                        "listeners", "OUT://a:1",
                        "listener.security.protocol.map", "OUT:SASL_SSL",
                        "authentication.required", "true")))
                .hasSize(1);
    }

    @Test
    void anEntryWithoutAPrefixServesEveryListener() throws ConfigException {
        assertThat(load(Map.of(JAAS, "", "gssapi.sasl.jaas.config", ENTRY))).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            JAAS | ''                                                                    | offers GSSAPI, which needs a keytab
            JAAS | PlainLoginModule required password="hunter2";                         | must be com.sun.security
            JAAS | MODULE useKeyTab=true keyTab="k" principal="kafka/b"                  | the semicolon
            JAAS | MODULE useKeyTab=true keyTab=/etc/k principal="kafka/b";              | with the quotes
            JAAS | MODULE useTicketCache=true principal="kafka/b";                       | useKeyTab=true
            JAAS | MODULE useKeyTab=true keyTab="k" principal="kafka/b" password=hunter2; | only the options
            JAAS | MODULE useKeyTab=true keyTab="k" principal="kafka@R";                 | SERVICE/HOST@REALM
            JAAS | MODULE useKeyTab=true keyTab="k" principal="kafka/b" serviceName=x;   | cannot be x
            sasl.kerberos.service.name               | broker           | cannot be broker
            sasl.enabled.mechanisms                  | SCRAM-SHA-256    | add GSSAPI to sasl.enabled.mechanisms
            listener.security.protocol.map           | OUT:SSL          | give the listener a SASL protocol
            sasl.kerberos.principal.to.local.rules   | DEFAULT,RULE:x   | rule 2: must be DEFAULT or RULE:
            sasl.kerberos.principal.to.local.rules   | RULE:[1:$2]      | only to $0 to $1
            sasl.kerberos.principal.to.local.rules   | RULE:[1:$1]([)   | Unclosed character class
            sasl.kerberos.principal.to.local.rules   | RULE:[1:$1]s/a/$1/ | No group 1
            """)
    void namesTheCauseOfAMistakeButNoSecret(String key, String value, String message) {
        assertThatThrownBy(() -> load(Map.of(key.replace("JAAS", JAAS), value.replace("MODULE", MODULE))))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void aKeytabMustHaveAKeyOfThePrincipal(@TempDir Path directory) throws Exception {
        Path keytab = directory.resolve("keytab");
        KerberosService service = load(Map.of(JAAS, ENTRY.replace("/etc/kafka.keytab", keytab.toString())))
                .get(0);

        assertThatThrownBy(service::verify).hasMessageContaining("not a readable file");
        Files.write(keytab, new byte[] {5, 2});
        assertThatThrownBy(service::verify).hasMessageContaining("no usable key of kafka/b@EXAMPLE.TEST");
    }
}
