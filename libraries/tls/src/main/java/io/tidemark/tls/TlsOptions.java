// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

/**
 * A node's choices for TLS, apart from its files.
 *
 * @param identity how certificates name the nodes of this cluster
 * @param provider serves the client and HTTP ports
 */
public record TlsOptions(NodeIdentity identity, TlsProvider provider) {
    /** The defaults of the node's settings. */
    public static final TlsOptions DEFAULT = new TlsOptions(NodeIdentity.DEFAULT, TlsProvider.AUTO);
}
