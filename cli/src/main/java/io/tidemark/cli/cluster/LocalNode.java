// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

import com.google.gson.JsonObject;
import io.tidemark.engine.broker.ConfigException;
import io.tidemark.engine.broker.KafkaSettings;
import io.tidemark.engine.broker.NodeConfig;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A node of a local cluster: its ports, all on loopback, and its files.
 *
 * @param nodeId node id, from 1
 * @param directory where its configuration, data, log and process id lie
 * @param clientPort gRPC port
 * @param quorumPort port of the metadata quorum
 * @param metricsPort HTTP port of metrics and readiness
 * @param kafkaPort port for Kafka clients, which may be the client port; 0 if the cluster was created without one
 */
public record LocalNode(int nodeId, Path directory, int clientPort, int quorumPort, int metricsPort, int kafkaPort) {
    static final String HOST = "127.0.0.1";

    /** Where Kafka clients reach it according to its configuration, which the user may have edited; null without a listener. */
    @Nullable
    String kafkaAddress() {
        try {
            KafkaSettings kafka = KafkaSettings.preferred(NodeConfig.load(configFile(), Map.of(), Map.of()));
            return kafka == null ? null : kafka.advertisedListener().toString();
        } catch (ConfigException unusable) {
            return null;
        }
    }

    /** Where clients reach it. */
    public String address() {
        return HOST + ":" + clientPort;
    }

    String quorumAddress() {
        return HOST + ":" + quorumPort;
    }

    /** Where metrics and readiness are served. */
    public String metricsAddress() {
        return HOST + ":" + metricsPort;
    }

    Path configFile() {
        return directory.resolve("node.properties");
    }

    Path dataDirectory() {
        return directory.resolve("data");
    }

    Path logFile() {
        return directory.resolve("log").resolve("node.log");
    }

    /** Where a node that is recorded leaves the archive of its classes. */
    public Path classArchive() {
        return directory.resolve("node.jsa");
    }

    Path processFile() {
        return directory.resolve("pid");
    }

    Stored toJson() {
        return new Stored(nodeId, address(), clientPort, quorumPort, metricsPort, kafkaPort);
    }

    record Stored(int id, String address, int clientPort, int quorumPort, int metricsPort, int kafkaPort) {}

    static LocalNode fromJson(Path clusterDirectory, JsonObject json) {
        int nodeId = json.get("id").getAsInt();
        return new LocalNode(
                nodeId,
                directoryOf(clusterDirectory, nodeId),
                json.get("clientPort").getAsInt(),
                json.get("quorumPort").getAsInt(),
                json.get("metricsPort").getAsInt(),
                json.has("kafkaPort") ? json.get("kafkaPort").getAsInt() : 0);
    }

    static Path directoryOf(Path clusterDirectory, int nodeId) {
        return clusterDirectory.resolve("node-" + nodeId);
    }
}
