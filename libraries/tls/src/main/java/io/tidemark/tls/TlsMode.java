// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.util.Locale;

/** How a node with a certificate communicates with other nodes. Adjacent modes interoperate, which allows rolling restarts. */
public enum TlsMode {
    /** Accepts TLS and plaintext, and dials plaintext. Interoperates with nodes that have no certificate. */
    ACCEPT,
    /** Accepts TLS and plaintext, and dials TLS without falling back. */
    PREFER,
    /** Accepts and dials only mutual TLS. */
    REQUIRE;

    /** Whether connections to other nodes use TLS. */
    public boolean dialsTls() {
        return this != ACCEPT;
    }

    /** Whether a plaintext peer may act as a node. */
    public boolean acceptsPlaintext() {
        return this != REQUIRE;
    }

    /** The value of {@code ssl.node.mode}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
