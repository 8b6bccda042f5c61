// SPDX-License-Identifier: Apache-2.0
package io.tidemark.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Runs shell scripts in the private namespaces of {@code sandbox.sh}. Closing it ends everything that they started. */
final class Sandbox implements AutoCloseable {
    /** For conditions that start a process. */
    static final Duration SLOW_POLL = Duration.ofSeconds(2);

    private static final Duration LIMIT = Duration.ofMinutes(6);
    private static final Path SCRIPTS = Tools.ROOT.resolve("tests/system/src/test/resources/deployment");

    /** Java 17 fails to parse the sandbox's cgroup mounts, so container support is off. */
    private static final String PRELUDE = """
            [ ! -f "$TOOLS/environment" ] || . "$TOOLS/environment"
            java() { "$JAVA_HOME/bin/java" -XX:-UseContainerSupport -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx256m "$@"; }
            tidemark() { TIDEMARK_JVM_OPTIONS=-XX:-UseContainerSupport bash "$DISTRIBUTION/tidemark" "$@"; }
            """;

    final Path directory;
    private final String name;
    private final Process process;

    /** A script that has been started. */
    record Job(Path script) {
        boolean hasEnded() {
            return Files.exists(Path.of(script + ".code"));
        }

        int exitCode() {
            waiting().until(this::hasEnded);
            return Integer.parseInt(read(".code"));
        }

        /** Waits for exit code 0 and returns the standard output. */
        String output() {
            assertThat(exitCode()).as("%s", this).isZero();
            return read(".out");
        }

        /** Returns the standard output, whatever the exit code. */
        String awaitOutput() {
            exitCode();
            return read(".out");
        }

        String read(String suffix) {
            try {
                return Files.readString(Path.of(script + suffix)).strip();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public String toString() {
            return read("").substring(PRELUDE.length()) + "\n" + read(".out") + "\n" + read(".err");
        }
    }

    private Sandbox(String name, Path directory, String kind, String image) throws IOException {
        this.name = name;
        this.directory = directory;
        ProcessBuilder builder = new ProcessBuilder(
                        "bash", SCRIPTS.resolve("sandbox.sh").toString(), kind)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("sandbox.log").toFile());
        // No proxy, credential or cluster of the caller may apply.
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("PATH", "/run/hosts/bin:/usr/sbin:/usr/bin:/sbin:/bin");
        environment.put("HOME", directory.toString());
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put(
                "TEST_CLASS_PATH",
                Stream.of(System.getProperty("java.class.path").split(":", -1))
                        .map(entry -> Path.of(entry).toAbsolutePath().toString())
                        .collect(Collectors.joining(":")));
        environment.put("DISTRIBUTION", System.getProperty("tidemark.home"));
        environment.put("ROOT", Tools.ROOT.toString());
        environment.put("SCRIPTS", SCRIPTS.toString());
        environment.put("TOOLS", Tools.DIRECTORY.toString());
        environment.put("IMAGE", image);
        environment.put("DOCKER_HOST", "unix:///run/podman.sock");
        environment.put("KUBECONFIG", "/run/kubeconfig");
        process = builder.start();
    }

    /** A sandbox without cgroups, for plain processes. */
    static Sandbox forHosts(String name, Path directory) throws IOException, InterruptedException {
        assumeNamespaces();
        return new Sandbox(name, directory, "hosts", "");
    }

    static Sandbox forContainers(String name, Path directory) throws IOException, InterruptedException {
        Tools.assumeInstalled();
        assumeNamespaces();
        assumeTrue(Files.isDirectory(Path.of("/sys/fs/cgroup/memory")), "the sandbox needs cgroup v1");
        return new Sandbox(name, directory, "containers", Tools.image().toString());
    }

    private static void assumeNamespaces() throws IOException, InterruptedException {
        assumeTrue(
                Tools.run(List.of("sh", "-c", "unshare --net --mount ip link")).exitCode() == 0,
                "private namespaces need root and iproute2");
    }

    static ConditionFactory waiting() {
        return Awaitility.await()
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(100))
                .pollInSameThread();
    }

    Job start(String script) {
        try {
            Path file = Files.writeString(Files.createTempFile(directory, "job", ".sh"), PRELUDE + script);
            process.getOutputStream().write((file + "\n").getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
            waiting().until(() -> Files.exists(Path.of(file + ".err")) || !process.isAlive());
            assertThat(process.isAlive())
                    .as(Files.readString(directory.resolve("sandbox.log")))
                    .isTrue();
            return new Job(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the standard output of a script that must succeed. */
    String run(String script) {
        System.out.println(LocalTime.now(ZoneOffset.UTC) + " " + script.strip());
        return start(script).output();
    }

    /** Returns the error output of a script that must fail. */
    String refused(String script) {
        Job job = start(script);
        assertThat(job.exitCode()).as("%s", job).isNotZero();
        return job.read(".err");
    }

    /** Repeats a script until it succeeds. */
    void await(String script) {
        System.out.println(LocalTime.now(ZoneOffset.UTC) + " awaiting " + script.strip());
        waiting().pollDelay(Duration.ZERO).pollInterval(SLOW_POLL).untilAsserted(() -> start(script)
                .output());
    }

    /** Keeps the sandbox's logs in {@code target/deployment}. */
    void saveLogs(String label) {
        Path target = Path.of("target/deployment", name + "-" + label).toAbsolutePath();
        start("rm -rf '%1$s'; mkdir -p '%1$s'; cp -r /var/log/. '%1$s'".formatted(target))
                .exitCode();
    }

    @Override
    public void close() throws IOException {
        try {
            if (process.isAlive()) {
                saveLogs("end");
            }
        } finally {
            process.getOutputStream().close();
            process.onExit().join();
        }
    }
}
