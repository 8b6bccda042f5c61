// SPDX-License-Identifier: Apache-2.0
package io.tidemark.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The shipped rules on recorded series, for the durations that a live test has to shorten. */
@Tag("full")
class RuleCasesTest {
    @Test
    void everyCasePasses() throws IOException, InterruptedException {
        Process promtool = new ProcessBuilder(
                        Prometheus.PROGRAM.resolveSibling("promtool").toString(),
                        "test",
                        "rules",
                        Packaged.ROOT
                                .resolve("tests/system/src/test/resources/monitoring-rule-cases.yml")
                                .toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(promtool.waitFor()).as(output).isZero();
    }
}
