// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LogLevelsTest {
    private static final String SDK = "software.amazon.awssdk";

    @Test
    void noLevelRevealsTheSessionTokenOfAnObjectStore() {
        LogLevels levels = new LogLevels();
        String signer = SDK + ".http.auth.aws.internal.signer.DefaultV4RequestSigner";

        levels.set(SDK, "DEBUG");
        try {
            assertThat(LoggerFactory.getLogger(SDK + ".request").isDebugEnabled())
                    .isTrue();
            assertThat(LoggerFactory.getLogger(signer).isDebugEnabled()).isFalse();
            assertThat(levels.revealsTraffic(signer, "DEBUG")).isTrue();
        } finally {
            levels.set(SDK, null);
        }
    }
}
