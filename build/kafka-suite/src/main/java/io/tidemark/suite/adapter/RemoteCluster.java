// SPDX-License-Identifier: Apache-2.0
package io.tidemark.suite.adapter;

import io.tidemark.suite.host.Clusters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import kafka.server.KafkaConfig;
import org.apache.kafka.storage.internals.checkpoint.CleanShutdownFileHandler;

/** A test's cluster in the host process. Thread-safe. */
final class RemoteCluster {
    /** Kafka has a broker setting for this, and Tidemark a default of the cluster. */
    private static final String UNCLEAN_ELECTIONS = "unclean.leader.election.enable";

    private final String id;
    private final Clusters host;
    private final Map<String, String> controllerSettings = new ConcurrentHashMap<>();
    private final Map<Integer, Broker> brokers = new ConcurrentHashMap<>();

    /** Kafka's record of each broker's clean shutdown. A test deletes it to pretend that the shutdown was unclean. */
    private final Map<Integer, Path> shutdownMarkers = new ConcurrentHashMap<>();

    private volatile boolean hasStarted;
    private volatile boolean hidesElr;

    RemoteCluster(String id, Clusters host) {
        this.id = id;
        this.host = host;
    }

    String id() {
        return id;
    }

    boolean hasStarted() {
        return hasStarted;
    }

    Broker broker(int node) {
        return brokers.computeIfAbsent(node, Broker::new);
    }

    Broker anyRunningBroker() {
        return brokers.values().stream().filter(Broker::isRunning).findFirst().orElseThrow();
    }

    /** The voter starts with the first broker. */
    void configureController(KafkaConfig config) {
        controllerSettings.putAll(TestSettings.explicit(config));
    }

    void start(KafkaConfig config) throws IOException {
        Broker broker = broker(config.nodeId());
        if (broker.isRunning()) {
            return;
        }
        Map<String, String> settings = new TreeMap<>(TestSettings.differentDefaults(config));
        settings.putAll(controllerSettings);
        settings.putAll(TestSettings.explicit(config));

        Path marker = shutdownMarkers.remove(broker.id());
        if (marker != null && !Files.deleteIfExists(marker)) {
            host.losePower(id, broker.id());
        }
        broker.onStarted(host.start(id, broker.id(), settings));
        if (!hasStarted) {
            // Kafka's behaviour, where Tidemark's default differs.
            broker.setClusterDefault("durability", "replicated");
            broker.setClusterDefault("retention.basis", "timestamp");
            if (Boolean.parseBoolean(settings.get(UNCLEAN_ELECTIONS))) {
                broker.setClusterDefault(UNCLEAN_ELECTIONS, "true");
            }
        }
        hasStarted = true;
        awaitMetadata();
    }

    void stop(KafkaConfig config, boolean isGraceful) throws IOException {
        Broker broker = broker(config.nodeId());
        if (!broker.isRunning()) {
            return;
        }
        broker.onStopped();
        host.stop(id, broker.id(), isGraceful);
        if (isGraceful) {
            Path marker = Path.of(config.logDirs().get(0), CleanShutdownFileHandler.CLEAN_SHUTDOWN_FILE_NAME);
            shutdownMarkers.put(broker.id(), Files.writeString(marker, ""));
        }
    }

    void stopController() throws IOException {
        host.stop(id, Clusters.VOTER, false);
    }

    void awaitMetadata() throws IOException {
        host.awaitMetadata(id);
    }

    long uncleanElections() throws IOException {
        String series = "tidemark_leader_elections_total{kind=\"unclean\"} ";
        return host.metrics(id)
                .lines()
                .filter(line -> line.startsWith(series))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(series.length())))
                .findFirst()
                .orElseThrow();
    }

    /** For a test that would have turned eligible leader replicas off. See {@link MetadataCaches}. */
    void hideElr() {
        hidesElr = true;
    }

    boolean hidesElr() {
        return hidesElr;
    }
}
