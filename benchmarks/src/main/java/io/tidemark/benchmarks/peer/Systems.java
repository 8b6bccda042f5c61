// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.benchmarks.load.LogSystem;
import io.tidemark.benchmarks.load.TopicSpec;
import io.tidemark.benchmarks.report.Comparison;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The systems by name. */
public final class Systems {
    /** Names that {@link #open} knows. */
    public static final List<String> NAMES = List.of(
            "tidemark",
            "tidemark-kafka",
            "kafka",
            "kafka-flushed",
            "kafka-tuned",
            "tidemark-kafka-replicated",
            "tidemark-tls",
            "tidemark-kafka-tls",
            "kafka-tls",
            Comparison.RELEASE,
            "tidemark-kafka-release",
            "tidemark-kafka-replicated-release");

    private Systems() {}

    /**
     * A system that does not run yet.
     *
     * @throws IllegalArgumentException when the name is not known
     */
    public static LogSystem open(String name, SystemOptions options) throws IOException, InterruptedException {
        return open(name, options, Machine.local(TopicSpec.REPLICATION_FACTOR));
    }

    /** The same on these machines. Every broker has a replica of every partition, and the first machine's rack leads. */
    public static LogSystem open(String name, SystemOptions options, List<Machine> machines)
            throws IOException, InterruptedException {
        requireKnown(name);
        if (name.startsWith("tidemark")) {
            return TidemarkSystem.open(name, options, machines);
        }
        KafkaTimeouts timeouts = name.equals("kafka-tuned") ? KafkaTimeouts.LOWEST : KafkaTimeouts.DEFAULT;
        return KafkaSystem.open(name, options, timeouts, machines);
    }

    /** The system whose nodes serve {@code name} in a suite. Tidemark's two kinds of client share one cluster if both take part. */
    public static String clusterOf(String name, List<String> systems) {
        String withListener = name.replace("tidemark", "tidemark-kafka");
        return systems.contains(withListener) ? withListener : name;
    }

    static boolean isRelease(String name) {
        return name.endsWith("-release");
    }

    static void requireRelease(Setup setup) {
        if (!Files.isDirectory(setup.releaseHome().resolve("lib"))) {
            throw new IllegalArgumentException("there is no distribution in " + setup.releaseHome()
                    + ": run build/install-release, or give compare a --release-home");
        }
    }

    /** The JVM options of a system's load generator. Its class path starts with the client that belongs to the system. */
    public static List<String> clientJvmOptions(String name, Setup setup) throws IOException, InterruptedException {
        requireKnown(name);
        List<String> options = new ArrayList<>(List.of("-Xms1g", "-Xmx1g"));
        Setup.Kafka kafka = setup.kafka();
        if (!name.contains("kafka") || !kafka.hasStockJvm()) {
            options.addAll(SystemOptions.serverOptions());
        }
        String client = "";
        if (isRelease(name)) {
            requireRelease(setup);
            client = clientLibraries(setup.releaseHome());
        } else if (name.startsWith("tidemark") && System.getProperty("tidemark.home") != null) {
            client = clientLibraries(TidemarkHome.find());
        }
        if (name.contains("kafka")) {
            client = KafkaLibraries.fetchBroker(kafka).jar("kafka-clients-" + kafka.version())
                    + File.pathSeparator
                    + client;
        }
        options.addAll(List.of("-cp", client + System.getProperty("java.class.path")));
        return options;
    }

    /** A class path prefix. It leaves out the distribution's command line, because the load generator starts nodes with its own. */
    static String clientLibraries(Path home) throws IOException {
        try (Stream<Path> jars = Files.list(home.resolve("lib"))) {
            return jars.filter(jar -> !jar.getFileName().toString().startsWith("tidemark-cli-"))
                    .sorted()
                    .map(jar -> jar + File.pathSeparator)
                    .collect(Collectors.joining());
        }
    }

    private static void requireKnown(String name) {
        if (!NAMES.contains(name)) {
            throw new IllegalArgumentException("there is no system " + name + ", only " + NAMES);
        }
    }
}
