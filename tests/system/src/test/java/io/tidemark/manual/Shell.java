// SPDX-License-Identifier: Apache-2.0
package io.tidemark.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs scripts in a directory, with the programs from {@code build/install-test-tools} on the path. */
record Shell(Path directory) {
    static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();

    private static final int LIMIT_MINUTES = 10;

    /** Returns the script's output; fails the test if any of its commands fails. */
    String run(String script, Object... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("bash", "-eo", "pipefail", "-c", script, "script"));
        Stream.of(arguments).map(String::valueOf).forEach(command::add);
        Path log = directory.resolve("script.log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("TIDEMARK_"));
        String tools =
                environment.getOrDefault("TEST_TOOLS_DIR", environment.get("HOME") + "/.cache/tidemark/test-tools");
        String java = System.getProperty("java.home");
        environment.put("JAVA_HOME", java);
        environment.put("PATH", java + "/bin:" + tools + "/bin:" + environment.get("PATH"));
        Process process = builder.start();
        try {
            boolean succeeded = process.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES) && process.exitValue() == 0;
            String output = Files.readString(log);
            assertThat(succeeded).as("%s%n%s", script, output).isTrue();
            return output;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
