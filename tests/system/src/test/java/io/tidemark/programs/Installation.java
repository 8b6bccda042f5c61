// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A class path that an install script has put into {@code home/lib}. A test is skipped if it is missing. */
record Installation(Path home) {
    private static final Path RESOURCES = Path.of("src/test/resources/programs").toAbsolutePath();

    private static final Path JDK = Path.of(System.getProperty("java.home"), "bin");

    static Installation kafka() {
        return require(directory("TEST_KAFKA_DIR", "kafka"), "build/install-kafka");
    }

    /** Kafka Connect and MirrorMaker. */
    static Installation connect() {
        return require(kafka().home().resolve("connect"), "build/install-kafka");
    }

    static Installation of(String name) {
        return require(
                directory("TEST_KAFKA_PROGRAMS_DIR", "kafka-programs").resolve(name), "build/install-kafka-programs");
    }

    /** The clients in other languages. They have no class path. */
    static Installation clients() {
        return require(directory("TEST_KAFKA_CLIENTS_DIR", "kafka-clients"), "build/install-kafka-clients");
    }

    static String resource(String name) {
        return RESOURCES.resolve(name).toString();
    }

    private static Path directory(String variable, String name) {
        return Path.of(
                System.getenv().getOrDefault(variable, System.getProperty("user.home") + "/.cache/tidemark/" + name));
    }

    private static Installation require(Path home, String script) {
        assumeTrue(Files.exists(home.resolve(".complete")), "run " + script);
        return new Installation(home);
    }

    /** Compiles a source file of the test resources into the directory. */
    void compile(Path directory, String source) throws IOException, InterruptedException {
        List<String> command = List.of(
                JDK.resolve("javac").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-proc:none",
                "-parameters",
                "-cp",
                home + "/lib/*",
                "-d",
                ".",
                RESOURCES.resolve(source).toString());
        new Program(directory, command).finish();
    }

    /** Starts a main class in a directory, which is on its class path. */
    Program start(Path directory, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                JDK.resolve("java").toString(),
                "-Xmx768m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + directory,
                "-Dlog4j2.configurationFile=" + home.resolve("log4j2.yaml"),
                "-cp",
                ".:" + home + "/lib/*"));
        command.addAll(List.of(arguments));
        return new Program(directory, command);
    }
}
