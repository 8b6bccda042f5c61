// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The peers that a node trusts. Only the node CA can make a node, and only the client CA a user.
 *
 * @param servers the node CAs
 * @param clients null if users cannot authenticate by certificate
 * @param acceptsNodes false on a port for clients only, where a node's certificate is judged like any other
 */
record NodeTrust(Authorities servers, @Nullable Authorities clients, NodeIdentity identity, boolean acceptsNodes)
        implements TrustPolicy {
    NodeTrust nodesOnly() {
        return new NodeTrust(servers, null, identity, true);
    }

    /** Whether every CA of {@code other} is still trusted in its role. */
    boolean includes(NodeTrust other) {
        return servers.includes(other.servers)
                && (other.clients == null || (clients != null && clients.includes(other.clients)));
    }

    @Override
    public boolean verifiesHost(X509Certificate server) {
        return !NodeIdentity.isOnlySpiffeId(server);
    }

    @Override
    public void checkServer(X509Certificate certificate) throws CertificateException {
        if (identity.idOf(certificate).isEmpty()) {
            throw new CertificateException("the server's certificate is not a node certificate");
        }
    }

    @Override
    public TlsPeer identify(X509Certificate[] chain) throws CertificateException {
        OptionalInt nodeId = acceptsNodes ? identity.idOf(chain[0]) : OptionalInt.empty();
        if (nodeId.isPresent()) {
            try {
                servers.checkClient(chain);
                return new TlsPeer(chain[0], nodeId.getAsInt());
            } catch (CertificateException foreign) {
                // A node of another cluster may be a user of this one.
                if (clients == null) {
                    throw foreign;
                }
            }
        }
        if (clients == null) {
            throw new CertificateException(
                    acceptsNodes
                            ? "only node certificates are accepted; users need ssl.client.ca.location and a client port"
                            : "this listener accepts no certificate, because ssl.client.ca.location is not set");
        }
        clients.checkClient(chain);
        return new TlsPeer(chain[0], -1);
    }
}
