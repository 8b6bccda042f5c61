// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import io.grpc.netty.NettyChannelBuilder;
import io.tidemark.names.PeerChannels;
import org.jspecify.annotations.Nullable;

/** Opens gRPC channels from one node to another, with the node's transport security. */
public interface NodeDialer {
    /** For a node without TLS. */
    NodeDialer PLAINTEXT = NettyChannelBuilder::usePlaintext;

    /** The dialer of a node that may have no TLS. */
    static NodeDialer orPlaintext(@Nullable NodeDialer tls) {
        return tls == null ? PLAINTEXT : tls;
    }

    /** Sets the transport security of a channel, and returns the builder. */
    NettyChannelBuilder secure(NettyChannelBuilder channel);

    /** A builder whose transport security is set. */
    default NettyChannelBuilder channelTo(String host, int port) {
        FrameLogs.disable();
        return secure(PeerChannels.resolving(host, port, NettyChannelBuilder.forAddress(host, port)));
    }
}
