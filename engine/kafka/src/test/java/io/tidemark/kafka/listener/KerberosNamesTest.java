// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.security.kerberos.NameRules;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's own classes are the reference for the name rules. */
class KerberosNamesTest {
    private static final List<String> PRINCIPALS = List.of(
            "alice@HOME",
            "Alice@HOME",
            "alice@home",
            "alice@AWAY",
            "App.Service-1/host.example@HOME",
            "banana/admin@AWAY",
            "machine$@HOME",
            "a$1/b\\c@HOME",
            "a/@HOME",
            "a/b/c@HOME",
            "alice\\@AWAY@HOME");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DEFAULT",
                "RULE:[1:$1]",
                "RULE:[1:$1@$0]",
                "RULE:[1:$1@$0](.*@AWAY),DEFAULT",
                "RULE:[1:$1@$0](.*@AWAY)s/@.*// , DEFAULT",
                "RULE:[1:$1@$0](.*@HOME)s/@.*///L,RULE:[2:$1@$0](.*@HOME)s/@.*//U",
                "RULE:[2:$1](App\\..*)s/App\\.(.*)/$1/g,RULE:[2:$2-$1]",
                "RULE:[2:$1]s/a/o/,RULE:[1:$1]/L",
                "RULE:[2:$1]s/a/o/g/U",
                "RULE:[1:$1](lice),RULE:[2:$1%$2](.*%admin)s/.*/root/",
                "RULE:[3:$1],RULE:[1:guest]L,DEFAULT"
            })
    void everyPrincipalGetsTheNameThatKafkaGivesIt(String rules) throws Exception {
        NameRules ours = NameRules.parse(rules);
        var kafka = KerberosShortNamer.fromUnparsedRules("HOME", List.of(rules.split("\\s*,\\s*", -1)));

        for (String principal : PRINCIPALS) {
            assertThat(outcome(() -> ours.userOf(principal, "HOME")))
                    .as(principal)
                    .isEqualTo(outcome(() -> kafka.shortName(KerberosName.parse(principal))));
        }
    }

    private static String outcome(Callable<String> mapping) throws Exception {
        try {
            return "User:" + mapping.call();
        } catch (IOException | IllegalArgumentException refused) {
            return "refused";
        }
    }
}
