// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import org.jspecify.annotations.Nullable;

/**
 * TLS for a port that serves only clients.
 *
 * @param name the listener's name, for messages and metrics
 * @param files its certificate needs no node identity, and may come from any CA
 * @param host the advertised host that the certificate must name; null to skip that check
 * @param encrypted whether clients may connect with TLS
 * @param plaintext whether clients may connect without it
 */
public record ListenerTls(
        String name,
        NodeFiles files,
        @Nullable String host,
        boolean encrypted,
        boolean plaintext,
        Certificates certificates,
        TlsProvider provider) {
    /** Whose certificates the port accepts. */
    public enum Certificates {
        /** It asks for none. */
        NONE,
        /** Those of the client CA. A node's certificate grants no node rights. */
        USERS,
        /** Also those of nodes, as the node's own port does. */
        USERS_AND_NODES
    }
}
