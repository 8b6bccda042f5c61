// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * What the transport knows about a connection.
 *
 * @param listener {@code grpc}, {@code kafka} or {@code http}
 * @param address the remote end as {@code IP:port}
 * @param certificate a client certificate that the TLS handshake has verified
 * @param nodeId -1 unless that is the certificate of a node
 */
public record Peer(
        String listener,
        String address,
        boolean encrypted,
        @Nullable X509Certificate certificate,
        int nodeId) {
    /** The address without its port. */
    public String host() {
        return address.substring(0, Math.max(0, address.lastIndexOf(':')));
    }
}
