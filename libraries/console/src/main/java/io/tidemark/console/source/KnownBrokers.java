// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.source;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.v1.DescribeClusterResponse;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the console connected when its bootstrap nodes die. An admin client uses only its bootstrap list, so it is replaced
 * when the brokers' addresses change. Thread-safe.
 */
final class KnownBrokers implements AutoCloseable {
    private final List<NodeAddress> bootstrap;
    private ClientConfig config;
    private Admin admin;

    /** Stays open until the next change, for its requests in flight. */
    private @Nullable Admin previous;

    KnownBrokers(ClientConfig config) {
        this.config = config;
        bootstrap = config.get(ClientKeys.BOOTSTRAP_SERVERS);
        admin = Admin.create(config);
    }

    synchronized Admin admin() {
        return admin;
    }

    synchronized void update(DescribeClusterResponse cluster) {
        Stream<NodeAddress> brokers =
                cluster.getBrokersList().stream().map(broker -> NodeAddress.of(broker.getEndpoint()));
        List<NodeAddress> nodes =
                Stream.concat(bootstrap.stream(), brokers).distinct().toList();
        if (nodes.equals(config.get(ClientKeys.BOOTSTRAP_SERVERS))) {
            return;
        }
        ClientConfig extended = config.with(ClientKeys.BOOTSTRAP_SERVERS.name(), join(nodes.stream()));
        Admin next = Admin.create(extended);
        closePrevious();
        previous = admin;
        admin = next;
        config = extended;
    }

    /** Settings for a short-lived client, which should not wait for a fenced broker first. */
    synchronized ClientConfig unfenced(DescribeClusterResponse cluster) {
        String live = join(cluster.getBrokersList().stream()
                .filter(broker -> !broker.getFenced())
                .map(broker -> NodeAddress.of(broker.getEndpoint())));
        return live.isEmpty() ? config : config.with(ClientKeys.BOOTSTRAP_SERVERS.name(), live);
    }

    private static String join(Stream<NodeAddress> nodes) {
        return nodes.map(NodeAddress::toString).collect(Collectors.joining(","));
    }

    private void closePrevious() {
        if (previous != null) {
            previous.close();
        }
    }

    @Override
    public synchronized void close() {
        closePrevious();
        admin.close();
    }
}
