// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A storage server that build/install-store-servers installed. */
final class StoreProcess implements AutoCloseable {
    private final Process process;
    private final Path log;

    StoreProcess(Path directory, Map<String, String> environment, String program, String... arguments)
            throws IOException {
        Path bin = Path.of(
                System.getenv()
                        .getOrDefault(
                                "STORE_SERVERS_DIR",
                                System.getProperty("user.home") + "/.cache/tidemark/store-servers"),
                "bin");
        assumeTrue(Files.isExecutable(bin.resolve(program)), "Run build/install-store-servers to install " + program);
        log = directory.resolve("server.log");
        ProcessBuilder builder = new ProcessBuilder(bin.resolve(program).toString());
        builder.command().addAll(List.of(arguments));
        builder.environment().clear();
        builder.environment().putAll(Map.of("HOME", directory.toString(), "PATH", bin + ":" + System.getenv("PATH")));
        builder.environment().putAll(environment);
        process = builder.directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /** Waits until the server logs the port that it has bound. One chosen in advance could go to another process. */
    int awaitPort(String announcement) throws IOException, InterruptedException {
        Pattern line = Pattern.compile(announcement + " http://127.0.0.1:([1-9]\\d*)\\s");
        for (int attempt = 0; attempt < 1200 && !process.waitFor(100, TimeUnit.MILLISECONDS); attempt++) {
            Matcher port = line.matcher(Files.readString(log));
            if (port.find()) {
                return Integer.parseInt(port.group(1));
            }
        }
        throw new AssertionError("The server did not start:\n" + Files.readString(log));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
