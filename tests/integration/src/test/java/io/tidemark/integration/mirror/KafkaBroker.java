// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.integration.Polling;
import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** One Apache Kafka process from the installation of {@code build/install-kafka}. */
public final class KafkaBroker implements AutoCloseable {
    public static final Path HOME = Path.of(
            System.getenv().getOrDefault("TEST_KAFKA_DIR", System.getProperty("user.home") + "/.cache/tidemark/kafka"));

    private final List<Integer> ports;
    private final Path config;
    private Process process;

    KafkaBroker(Path directory) throws IOException, InterruptedException {
        this(directory, "PLAINTEXT", List.of());
    }

    public KafkaBroker(Path directory, String protocol, List<String> settings)
            throws IOException, InterruptedException {
        this(directory, protocol, settings, FreePorts.take(2));
    }

    /** @param ports the broker's, then the controller's; settings that replace the listeners must keep both */
    public KafkaBroker(Path directory, String protocol, List<String> settings, List<Integer> ports)
            throws IOException, InterruptedException {
        this.ports = ports;
        assumeTrue(Files.exists(HOME.resolve(".complete")), "run build/install-kafka");
        String controller = "127.0.0.1:" + ports.get(1);
        config = Files.write(
                directory.resolve("server.properties"),
                List.of(
                        "process.roles=broker,controller",
                        "node.id=1",
                        "controller.quorum.voters=1@" + controller,
                        "listeners=" + protocol + "://" + address() + ",CONTROLLER://" + controller,
                        "controller.listener.names=CONTROLLER",
                        "log.dirs=" + directory.resolve("data"),
                        "auto.create.topics.enable=false",
                        "message.max.bytes=4000000",
                        "offsets.topic.replication.factor=1",
                        "offsets.topic.num.partitions=1",
                        "transaction.state.log.replication.factor=1",
                        "transaction.state.log.min.isr=1",
                        "transaction.state.log.num.partitions=1",
                        "log.cleaner.dedupe.buffer.size=2000000",
                        "log.cleaner.backoff.ms=100",
                        String.join("\n", settings)));
        assertThat(java(
                                config,
                                "kafka.tools.StorageTool",
                                "format",
                                "-t",
                                Uuid.randomUuid().toString(),
                                "-c")
                        .waitFor())
                .isZero();
        process = java(config, "kafka.Kafka");
        awaitListener();
    }

    /** A slow start must not use up a client's timeout, and the reason for a failed one is deleted with the directory. */
    private void awaitListener() throws IOException {
        try {
            Polling.await()
                    .atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofMillis(100))
                    .failFast("Kafka has exited", () -> !process.isAlive())
                    .ignoreException(ConnectException.class)
                    .untilAsserted(() -> new Socket(InetAddress.getLoopbackAddress(), ports.get(0)).close());
        } catch (RuntimeException failure) {
            close();
            throw new IOException(
                    "Kafka did not start: " + Files.readString(config.resolveSibling("output.log")), failure);
        }
    }

    public String address() {
        return "127.0.0.1:" + ports.get(0);
    }

    public void restart() throws IOException, InterruptedException {
        stop();
        start();
    }

    /** Returns the data directory. */
    public Path stop() throws InterruptedException {
        process.destroy();
        process.waitFor();
        return config.resolveSibling("data");
    }

    void start() throws IOException {
        process = java(config, "kafka.Kafka");
    }

    private static Process java(Path config, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx384m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + config.getParent(),
                "-Dlog4j2.configurationFile=" + HOME.resolve("log4j2.yaml"),
                "-cp",
                HOME.resolve("lib") + "/*"));
        String kerberos = System.getProperty("java.security.krb5.conf");
        if (kerberos != null) {
            command.add("-Djava.security.krb5.conf=" + kerberos);
        }
        command.addAll(List.of(arguments));
        command.add(config.toString());
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(config.resolveSibling("output.log").toFile())
                .start();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
