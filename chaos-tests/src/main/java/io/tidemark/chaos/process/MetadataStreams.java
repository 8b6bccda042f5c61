// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.process;

import io.tidemark.client.admin.Admin;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.remote.RemoteMetadataClient;
import io.tidemark.tls.NodeDialer;

/** Connects the harness to the metadata stream of a cluster. */
public final class MetadataStreams {
    private MetadataStreams() {}

    /** The caller closes the client. */
    public static RemoteMetadataClient follow(ProcessCluster cluster) {
        try (Admin admin = Admin.create(cluster.config())) {
            return RemoteMetadataClient.connect(
                    admin.describeQuorum().getClusterId(),
                    cluster.nodes().stream()
                            .map(node -> new Endpoint(
                                    node.reachedHost(), node.reachedPorts().broker()))
                            .toList(),
                    NodeDialer.PLAINTEXT);
        }
    }
}
