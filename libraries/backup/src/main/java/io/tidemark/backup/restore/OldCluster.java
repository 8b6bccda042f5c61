// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.backup.format.Author;
import io.tidemark.backup.repository.Repository;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.v1.DescribeClusterResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Asks the backed-up cluster's last addresses whether it still runs. One that cannot reach its store writes no heartbeats there, but
 * still needs its objects. No credentials are sent, because the addresses come from the repository and may have a new owner.
 */
final class OldCluster {
    private static final int TIMEOUT_MS = 2_000;

    private OldCluster() {}

    /**
     * Why its objects must not be taken over, if anything shows that.
     *
     * @param isConfirmed whether the operator has ruled out the servers that do not identify themselves
     */
    static Optional<String> whyItMayRun(Repository repository, DescribeClusterResponse target, boolean isConfirmed) {
        List<String> addresses = repository
                .state()
                .author(Author.Role.BACKUP)
                .map(Author::cluster)
                .map(Author.Cluster::brokers)
                .orElse(List.of());
        Optional<String> doubt = Optional.empty();
        for (String address : addresses) {
            if (addressesOf(target).contains(address) || !isListening(NodeAddress.parse(address))) {
                continue;
            }
            DescribeClusterResponse found = describe(address);
            boolean isTarget = found.getClusterId().equals(target.getClusterId())
                    && addressesOf(found).equals(addressesOf(target));
            if (found.getClusterId().equals(repository.clusterId()) && !isTarget) {
                return Optional.of("cluster " + found.getClusterId() + " still runs at " + address
                        + " and needs its objects. Stop it first");
            }
            if (found.getClusterId().isEmpty() && !isConfirmed) {
                doubt = Optional.of(
                        "a server accepts connections at " + address + ", where the old cluster had a broker. Stop that"
                                + " cluster, or pass --old-cluster-stopped if it is another server");
            }
        }
        return doubt;
    }

    private static Set<String> addressesOf(DescribeClusterResponse cluster) {
        return cluster.getBrokersList().stream()
                .map(broker -> NodeAddress.of(broker.getEndpoint()).toString())
                .collect(Collectors.toSet());
    }

    private static boolean isListening(NodeAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MS);
            return true;
        } catch (IOException unreachable) {
            return false;
        }
    }

    /** The default value if the server requires a login, or is no node. */
    private static DescribeClusterResponse describe(String address) {
        try (Admin admin =
                Admin.create(ClientConfig.of(address).with("default.api.timeout.ms", String.valueOf(2 * TIMEOUT_MS)))) {
            return admin.describeCluster();
        } catch (TidemarkException unidentified) {
            return DescribeClusterResponse.getDefaultInstance();
        }
    }
}
