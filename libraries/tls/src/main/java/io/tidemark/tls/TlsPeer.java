// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import io.grpc.Attributes;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * The verified identity of a peer that connected with TLS.
 *
 * @param certificate null if it presented none
 * @param nodeId -1 unless it is a node of this cluster
 */
public record TlsPeer(@Nullable X509Certificate certificate, int nodeId) {
    /** A peer without a certificate. */
    public static final TlsPeer ANONYMOUS = new TlsPeer(null, -1);

    /** The peer of a gRPC call; absent on a plaintext connection. */
    public static final Attributes.Key<TlsPeer> ATTRIBUTE = Attributes.Key.create("tidemark-tls-peer");

    /** Whether the node CA issued its certificate for a node. */
    public boolean isNode() {
        return nodeId >= 0;
    }
}
