// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Runs a workload once on real processes. Its files stay in {@code target/chaos-runs}, where {@code build/qualify} finds them. */
public final class RealRuns {
    private RealRuns() {}

    public static void assertPasses(Workload workload, String... options) throws IOException {
        Path home = Path.of(System.getProperty("tidemark.home"));
        assertThat(home.resolve("lib"))
                .as("built by the cli module's package phase")
                .isDirectory();
        Path directory = Files.createTempDirectory(Files.createDirectories(Path.of("target", "chaos-runs")), "test-");
        Stream<String> places = Stream.of("--home=" + home, "--dir=" + directory);

        int exitCode = Runner.execute(
                workload, Stream.concat(places, Stream.of(options)).toArray(String[]::new));

        StringBuilder failures = new StringBuilder();
        try (Stream<Path> files = Files.find(directory, 2, (file, unused) -> file.endsWith("failure.txt"))) {
            for (Path file : files.toList()) {
                failures.append(Files.readString(file));
            }
        }
        assertThat(exitCode)
                .as("see %s%n%.4000s", directory.toAbsolutePath(), failures)
                .isZero();
    }
}
