// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.tidemark;

import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.Lane;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.mirror.source.BatchSource;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceAddress;
import io.tidemark.mirror.source.SourceProvider;
import io.tidemark.mirror.source.SourceServers;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.DescribeClusterRequest;
import io.tidemark.v1.DescribeClusterResponse;
import java.util.Map;
import java.util.TreeMap;

/** Opens Tidemark clusters. */
public final class TidemarkProvider implements SourceProvider {
    @Override
    public String scheme() {
        return SourceAddress.TIDEMARK;
    }

    @Override
    public MirrorSource open(SourceAddress address) {
        return new TidemarkSource(config(address));
    }

    @Override
    public BatchSource openBatches(SourceAddress address, String clusterId) {
        return new TidemarkBatches(config(address), clusterId);
    }

    @Override
    public Map<String, String> identify(SourceAddress address, String clusterId) {
        try (Connections connections = Connections.of(config(address))) {
            return SourceServers.identify(address, clusterId, node -> UnaryCall.start(
                            connections.channel(node, Lane.CONTROL),
                            AdminServiceGrpc.getDescribeClusterMethod(),
                            DescribeClusterRequest.getDefaultInstance(),
                            SourceServers.PROBE_TIMEOUT_MS)
                    .thenApply(DescribeClusterResponse::getClusterId));
        }
    }

    private static ClientConfig config(SourceAddress address) {
        Map<String, String> values = new TreeMap<>(Map.of("client.id", "mirror", "default.api.timeout.ms", "5000"));
        values.putAll(address.settings());
        values.put("follow.redirects", "false");
        values.put("bootstrap.servers", address.servers());
        return new ClientConfig(values);
    }
}
