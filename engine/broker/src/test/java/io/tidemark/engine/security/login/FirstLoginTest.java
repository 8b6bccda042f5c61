// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.security.ScramVerifiers;
import io.tidemark.v1.ScramMechanism;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** In a process of its own, because a JVM reads its cryptography policy once. */
@Timeout(60)
class FirstLoginTest {
    @Test
    void needsNoPolicyFile(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        getClass().getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            int exitCode = process.waitFor();
            assertThat(exitCode).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(String[] arguments) throws IOException {
        new LoginFixture().authenticator(null).close();
        // From here on the policy cannot be read, as in a process without descriptors.
        Security.setProperty("crypto.policy", "missing");

        assertThat(ScramVerifiers.hmac(ScramMechanism.SCRAM_MECHANISM_SHA_512, new byte[1], new byte[1]))
                .hasSize(64);
    }
}
