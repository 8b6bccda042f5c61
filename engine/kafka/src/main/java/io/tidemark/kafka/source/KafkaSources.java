// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import io.tidemark.client.metadata.ClientSecurity;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.mirror.source.BatchSource;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceAddress;
import io.tidemark.mirror.source.SourceProvider;
import io.tidemark.mirror.source.SourceServers;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;

/** Validates a link's settings and opens the Kafka clients. */
public final class KafkaSources implements SourceProvider {
    /** Other settings can name classes, files or URLs, which the creator of a link must not make a broker load. */
    private static final SortedSet<String> SETTINGS = new TreeSet<>(List.of(
            "client.id", "default.api.timeout.ms", "receive.buffer.bytes", "request.timeout.ms", "send.buffer.bytes"));

    @Override
    public String scheme() {
        return "kafka";
    }

    @Override
    public MirrorSource open(SourceAddress address) {
        return new KafkaSource(config(address).originals());
    }

    @Override
    public BatchSource openBatches(SourceAddress address, String clusterId) {
        return new KafkaBatches(servers(address), clusterId, new KafkaNetwork(config(address)));
    }

    @Override
    public Map<String, String> identify(SourceAddress address, String clusterId) {
        try (KafkaNetwork network = new KafkaNetwork(config(address))) {
            return SourceServers.identify(address, clusterId, node -> KafkaBatches.clusterId(network, node));
        }
    }

    private static List<NodeAddress> servers(SourceAddress address) {
        return Stream.of(address.servers().split(",", -1))
                .map(String::strip)
                .map(NodeAddress::parse)
                .toList();
    }

    private static AdminClientConfig config(SourceAddress address) {
        // A buffer size of -1 leaves it to the kernel, which grows it for a long round trip.
        Map<String, Object> values = new TreeMap<>(Map.of(
                "client.id",
                "tidemark-mirror",
                "default.api.timeout.ms",
                "5000",
                "request.timeout.ms",
                "3000",
                "receive.buffer.bytes",
                "-1",
                "metric.reporters",
                ""));
        address.settings().forEach((key, value) -> {
            if (ClientSecurity.isSecuritySetting(key)) {
                return;
            }
            if (!SETTINGS.contains(key)) {
                throw new IllegalArgumentException(
                        "a Kafka source does not support the setting " + key + "; use one of " + SETTINGS);
            }
            values.put(key, value);
        });
        values.put(
                "bootstrap.servers",
                servers(address).stream().map(NodeAddress::toString).distinct().collect(Collectors.joining(",")));
        values.putAll(SourceSecurity.kafkaSettings(address));
        try {
            return new AdminClientConfig(values);
        } catch (KafkaException invalid) {
            throw new IllegalArgumentException("cannot mirror from " + address + ": " + invalid.getMessage(), invalid);
        }
    }
}
