// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code tidemark dev} and the first start of {@code tidemark server}, as real processes. */
@Timeout(180)
class DevCommandTest {
    private static final Pattern READY = Pattern.compile("connect to (\\S+);");

    @TempDir
    private Path directory = Path.of("");

    @Test
    void servesBothProtocolsWithoutAFileAndLeavesNothingBehind() throws Exception {
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        Process dev = start(Map.of("TIDEMARK_JVM_OPTIONS", "-Djava.io.tmpdir=" + temporary));
        try {
            String address = awaitAddress(dev);

            assertThat(write(address)).isZero();
            try (Admin admin = Admin.create(ClientConfig.of(address))) {
                assertThat(admin.describeTopics(List.of("orders"))).hasSize(1);
            }
            dev.destroy();
            assertThat(dev.waitFor(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            dev.destroyForcibly().waitFor();
        }
        assertThat(temporary).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dev --bind 0.0.0.0 --port 0", "server --config SAMPLE", "config print --config SAMPLE"})
    @Tag("ci")
    void anOpenNodeIsAConfigurationErrorOfTwoLines(String command) {
        String sample = Path.of("../../cli/src/main/distribution/conf/node.properties")
                .toAbsolutePath()
                .toString();
        List<String> words = Stream.of(command.split(" ", -1))
                .map(word -> word.replace("SAMPLE", sample))
                .toList();

        Distribution.Ended ended = Distribution.built().run(directory, Map.of(), words);

        assertThat(ended.exitCode()).isEqualTo(2);
        assertThat(ended.err().lines().filter(line -> line.startsWith("error: ")))
                .hasSize(2)
                .last()
                .asString()
                .contains("insecure=true");
    }

    @Test
    @Tag("ci")
    void otherUsersGetNoPermissionOnAnyFileOfANode() throws Exception {
        Process dev = start(Map.of(), "--dir", "data");
        try {
            write(awaitAddress(dev));
        } finally {
            dev.destroyForcibly().waitFor();
        }

        try (Stream<Path> written = Files.walk(directory.resolve("data"))) {
            assertThat(written)
                    .allSatisfy(path -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                            .as("%s", path)
                            .endsWith("---"));
        }
    }

    @Test
    @Tag("full")
    void aSignalDuringStartupLeavesNoDataDirectory() throws Exception {
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        Process dev = start(Map.of("TIDEMARK_JVM_OPTIONS", "-Djava.io.tmpdir=" + temporary));
        try {
            Awaitility.await()
                    .dontCatchUncaughtExceptions()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(Duration.ofSeconds(90))
                    .until(() -> String.join(" ", temporary.toFile().list()).contains("tidemark-dev-"));
            dev.destroy();
            assertThat(dev.waitFor(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            dev.destroyForcibly().waitFor();
        }
        assertThat(temporary).isDirectoryNotContaining("glob:**/tidemark-dev-*");
    }

    @Test
    @Tag("full")
    void aDirectoryKeepsItsRecordsAcrossAKillAndAChangeOfPort() throws Exception {
        for (long expected = 0; expected < 3; expected++) {
            Process dev = start(Map.of(), "--dir", "data");
            try {
                assertThat(write(awaitAddress(dev))).isEqualTo(expected);
            } finally {
                dev.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    @Tag("ci")
    void aNodeThatFailsToStartLogsTheStackTrace() throws Exception {
        Path data = directory.resolve("data");
        Files.createDirectories(data.resolve("photos"));
        Map<String, String> environment = Map.of(
                "HOSTNAME", "log-1",
                "TIDEMARK_NODE_ID", "hostname",
                "TIDEMARK_CLUSTER_ID", "first",
                "TIDEMARK_LOG_DIRS", data.toString(),
                "TIDEMARK_CONTROLLER_QUORUM_VOTERS", "1@127.0.0.1:9093:9092");

        Distribution.Ended ended =
                Distribution.built().run(directory, environment, List.of("server", "--format-if-empty"));

        assertThat(ended.exitCode()).isEqualTo(1);
        assertThat(ended.err())
                .contains("Node 1 failed to start", "\tat io.tidemark.", "contains other files (photos)");
        assertThat(data.toFile().list()).containsExactly("photos");
    }

    private Process start(Map<String, String> environment, String... options) throws IOException {
        List<String> words = new ArrayList<>(List.of("dev", "--port", "0"));
        words.addAll(List.of(options));
        return Distribution.built().command(directory, environment, words).start();
    }

    private String awaitAddress(Process dev) throws IOException {
        Path out = directory.resolve("out");
        Awaitility.await()
                .dontCatchUncaughtExceptions()
                .atMost(Duration.ofSeconds(90))
                .until(() ->
                        !dev.isAlive() || READY.matcher(Distribution.text(out)).find());
        Matcher ready = READY.matcher(Distribution.text(out));
        assertThat(ready.find()).as(Distribution.text(directory.resolve("err"))).isTrue();
        return ready.group(1);
    }

    private static long write(String address) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", address), new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>("orders", "one")).get().offset();
        }
    }
}
