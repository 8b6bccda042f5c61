// SPDX-License-Identifier: Apache-2.0
package io.tidemark.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The programs of {@code build/install-container-tools}, and the image. A test that lacks them is skipped. */
final class Tools {
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    static final Path DIRECTORY = Path.of(System.getenv()
            .getOrDefault("CONTAINER_TOOLS_DIR", System.getProperty("user.home") + "/.cache/tidemark/container-tools"));

    private static @Nullable Path image;

    record Result(int exitCode, String output) {}

    private Tools() {}

    static void assumeInstalled() {
        assumeTrue(Files.exists(DIRECTORY.resolve(".complete")), "run build/install-container-tools first");
    }

    /** Builds the image once per JVM, unless {@code -Dtidemark.image=FILE} names one that exists. */
    static synchronized Path image() throws IOException, InterruptedException {
        if (image == null) {
            String given = System.getProperty("tidemark.image");
            Path file = Path.of(given == null ? "target/image.tar" : given).toAbsolutePath();
            if (given == null || !Files.exists(file)) {
                String home = System.getProperty("tidemark.home");
                Result built = run(List.of("build/image", "--from", home, "--output", file.toString()));
                assertThat(built.exitCode()).as(built.output()).isZero();
            }
            image = file;
        }
        return image;
    }

    /** Runs a command in the checkout's root, outside any sandbox. */
    static Result run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(ROOT.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }
}
