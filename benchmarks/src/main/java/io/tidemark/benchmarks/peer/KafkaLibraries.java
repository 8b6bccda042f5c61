// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/**
 * Kafka's broker artifacts with their own dependencies, in a separate folder, so that this build's versions do not
 * affect them. Maven fetches them once.
 */
final class KafkaLibraries {
    private static final String POM = "kafka-broker-pom.xml";
    private static final String LOGGING = "kafka-log4j2.yaml";

    private final Path directory;

    private KafkaLibraries(Path directory) {
        this.directory = directory;
    }

    /** Brokers and MirrorMaker of the same version as the client on the class path. */
    static KafkaLibraries fetch(Path workDirectory) throws IOException, InterruptedException {
        return fetch(workDirectory, AppInfoParser.getVersion(), true);
    }

    /** Brokers and tools of any version, without the connectors. */
    static KafkaLibraries fetchBroker(Setup.Kafka kafka) throws IOException, InterruptedException {
        return fetch(kafka.downloads(), kafka.version(), false);
    }

    private static KafkaLibraries fetch(Path workDirectory, String version, boolean hasConnectors)
            throws IOException, InterruptedException {
        Path directory = Files.createDirectories(workDirectory.toAbsolutePath().resolve("kafka-" + version));
        KafkaLibraries libraries = new KafkaLibraries(directory);
        copyResource(LOGGING, libraries.loggingFile());
        Path complete = directory.resolve("complete");
        // A directory from an earlier build may lack MirrorMaker.
        if (!Files.exists(complete) || (hasConnectors && !Files.exists(libraries.jar("connect-mirror-" + version)))) {
            Path pom = directory.resolve("pom.xml");
            copyResource(POM, pom);
            NodeProcesses.run(
                    List.of(
                            "mvn",
                            "-B",
                            "-q",
                            "-f",
                            pom.toString(),
                            "-Dkafka.version=" + version,
                            hasConnectors ? "-Pconnectors" : "-DskipConnectors",
                            "-DoutputDirectory=" + directory.resolve("lib"),
                            "dependency:copy-dependencies"),
                    directory.resolve("fetch.log"));
            Files.writeString(complete, version + "\n");
        }
        return libraries;
    }

    /** The jar with the directory store of Kafka's tests. Kafka ships no other store for tiered storage. */
    Path fetchTestFixtures(String version) throws IOException, InterruptedException {
        Path jar = directory.resolve("kafka-storage-" + version + "-test-fixtures.jar");
        if (!Files.exists(jar)) {
            Path pom = directory.resolve("pom.xml");
            copyResource(POM, pom);
            NodeProcesses.run(
                    List.of(
                            "mvn",
                            "-B",
                            "-q",
                            "-f",
                            pom.toString(),
                            "-Dkafka.version=" + version,
                            "-DoutputDirectory=" + directory,
                            "-Dartifact=org.apache.kafka:kafka-storage:" + version + ":jar:test-fixtures",
                            "dependency:copy"),
                    directory.resolve("fetch.log"));
        }
        return jar;
    }

    /** A modifiable command line up to the main class. */
    List<String> java(List<String> jvmOptions) {
        List<String> words = new ArrayList<>();
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(jvmOptions);
        words.add("-Dlog4j2.configurationFile=" + loggingFile());
        words.add("-cp");
        words.add(classPath());
        return words;
    }

    Path jar(String name) {
        return directory.resolve("lib").resolve(name + ".jar");
    }

    String classPath() {
        return directory.resolve("lib") + "/*";
    }

    Path loggingFile() {
        return directory.resolve("log4j2.yaml");
    }

    private static void copyResource(String name, Path target) throws IOException {
        try (InputStream in = KafkaLibraries.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new IOException("the resource " + name + " is missing");
            }
            Files.copy(in, target, StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
