// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientSecurity;

/** Opens bare gRPC channels, without the client library's routing and retries. */
public final class NodeChannels {
    private NodeChannels() {}

    /** A channel to host:port with the credentials of a client configuration. The caller shuts it down. */
    public static ManagedChannel open(String address, ClientConfig config) {
        return NettyChannelBuilder.forTarget("dns:///" + address, new ClientSecurity(config).channelCredentials())
                .build();
    }
}
