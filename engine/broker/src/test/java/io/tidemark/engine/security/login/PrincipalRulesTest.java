// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pki.CertificateAuthority;
import io.tidemark.pki.Validity;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrincipalRulesTest {
    @Test
    void theFirstRuleThatMatchesTheWholeSubjectApplies() {
        PrincipalRules rules =
                PrincipalRules.parse("RULE:^CN=(.*?),OU=a\\/b$/$1/L, RULE:CN=(\\w+),O=(\\w+)/$1\\/$2/U,DEFAULT");
        assertThat(Stream.of("CN=Al,OU=a/b", "CN=al,O=x", "CN=al,O=x,C=y", "CN=$1")
                        .map(subject -> rules.userOf(subject, List.of())))
                .containsExactly("al", "AL/X", "CN=al,O=x,C=y", "CN=$1");
        assertThatThrownBy(() -> PrincipalRules.parse("RULE:CN=a/a/").userOf("CN=ab", List.of()))
                .hasMessageContaining("no rule");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "default", "RULE:a/b", "RULE:(/b/", "RULE:(a)/$2/", "RULE:a/b/X", "DEFAULT,x"})
    void aBadRuleIsRejectedWhenItIsConfigured(String text) {
        assertThatThrownBy(() -> PrincipalRules.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aUriRuleMapsTheOnlyUriName() {
        PrincipalRules rules = PrincipalRules.parse("URI:spiffe:\\/\\/prod\\/sa\\/(.*)/$1/,RULE:CN=(.*)/$1/");

        assertThat(rules.userOf("", List.of("spiffe://prod/sa/billing"))).isEqualTo("billing");
        assertThat(rules.userOf("CN=bob", List.of("spiffe://test/sa/admin"))).isEqualTo("bob");
        assertThatThrownBy(() -> rules.userOf("O=SPIRE", List.of("spiffe://prod/sa/a", "spiffe://prod/sa/b")))
                .hasMessageContaining("no rule");
        assertThat(rules.userOf(CertificateAuthority.create("ca", Validity.days(Validity.DEFAULT_CA_DAYS))
                        .issueUser("spiffe")
                        .certificate()))
                .isEqualTo("spiffe");
        assertThat(PrincipalRules.parse("URI:.*\\/(.*)/node-$1/")
                        .userOf(CertificateAuthority.create("ca", Validity.days(Validity.DEFAULT_CA_DAYS))
                                .issueNode(7, List.of("a"))
                                .certificate()))
                .isEqualTo("node-7");
    }
}
