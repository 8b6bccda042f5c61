// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.kerberos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;
import javax.security.sasl.AuthenticationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KerberosLimitsTest {
    @Test
    void loginsBeyondTheBurstFollowTheRate() {
        AtomicLong nowMs = new AtomicLong(-5_000);
        TicketRate rate = new TicketRate(nowMs::get);

        nowMs.addAndGet(86_400_000);
        assertThat(drain(rate)).isEqualTo(TicketRate.BURST);
        nowMs.addAndGet(1_000);
        assertThat(drain(rate)).isEqualTo(TicketRate.PER_SECOND);
    }

    private static int drain(TicketRate rate) {
        int logins = 0;
        for (; rate.hasRoom(); logins++) {
            rate.count();
        }
        return logins;
    }

    @ParameterizedTest
    @ValueSource(strings = {"60", "6001", "6080", "6082ff", "6082ffff00", "60847fffffff0609"})
    void aTokenCannotStateMoreBytesThanItHas(String hex) {
        byte[] token = HexFormat.of().parseHex(hex);

        assertThatThrownBy(() -> GssTokens.checkLength(token)).isInstanceOf(AuthenticationException.class);
        assertThatThrownBy(() -> GssTokens.serviceOf(token)).isInstanceOf(AuthenticationException.class);
    }
}
