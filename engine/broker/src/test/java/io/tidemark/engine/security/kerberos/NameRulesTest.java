// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.kerberos;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class NameRulesTest {
    @Test
    void aRefusalNamesTheDefaultRealm() {
        assertThatThrownBy(() -> NameRules.parse("DEFAULT").userOf("alice@HOME.TEST", "OTHER.TEST"))
                .hasMessageContainingAll("alice@HOME.TEST", "default realm is OTHER.TEST");
    }
}
