// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.DescribeNodeSecurityResponse;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecurityCheckupTest {
    private final DescribeNodeSecurityResponse.Builder node =
            DescribeNodeSecurityResponse.newBuilder().setTlsMode("require");

    private String codes() {
        return SecurityCheckup.check(node.build(), Resource.broker(1), 0).stream()
                .map(finding -> finding.code().name())
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "off, false, true, false, ''",
        "off, true, true, false, NODE_UNSECURED",
        "accept, true, true, false, SECURITY_MIGRATION_UNFINISHED",
        "prefer, false, true, false, SECURITY_MIGRATION_UNFINISHED",
        "require, true, true, true, SECURITY_MIGRATION_UNFINISHED",
        "require, true, false, false, NODE_UNSECURED",
        "require, true, false, true, ''"
    })
    void onlyALocalOrFullySecuredNodeHasNoFinding(
            String mode, boolean exposed, boolean plaintext, boolean acls, String expected) {
        node.setTlsMode(mode)
                .setPlaintextClientsAllowed(plaintext)
                .setAclsEnforced(acls)
                .addAllExposedListeners(exposed ? List.of("0.0.0.0:9092") : List.of());
        assertThat(codes()).isEqualTo(expected);
    }

    @Test
    void aUserThatWasRefusedAtItsShareIsNamed() {
        node.setTlsMode("off").addShareRefusalsBuilder().setLimit("connections").setUser("etl");
        assertThat(SecurityCheckup.check(node.build(), Resource.broker(1), 0))
                .singleElement()
                .asString()
                .contains("USER_SHARE_EXHAUSTED", "User:etl", "connections");
    }

    @Test
    void certificatesAreReportedFromThirtyDaysBeforeTheyExpire() {
        IntStream.of(-1, 29, 31).forEach(days -> node.addCertificatesBuilder()
                .setNotAfterMs(Duration.ofDays(days).toMillis()));
        node.setReloadError("node.pem is empty");
        assertThat(codes()).isEqualTo("CERTIFICATE_EXPIRED CERTIFICATE_EXPIRING CERTIFICATE_RELOAD_FAILED");
    }
}
