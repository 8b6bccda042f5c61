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
 */
record NodeTrust(Authorities servers, @Nullable Authorities clients) implements TrustPolicy {
    NodeTrust nodesOnly() {
        return new NodeTrust(servers, null);
    }

    /** Whether every CA of {@code other} is still trusted in its role. */
    boolean includes(NodeTrust other) {
        return servers.includes(other.servers)
                && (other.clients == null || (clients != null && clients.includes(other.clients)));
    }

    @Override
    public void checkServer(X509Certificate certificate) throws CertificateException {
        if (NodeIdentity.of(certificate).isEmpty()) {
            throw new CertificateException("the server's certificate is not a node certificate");
        }
    }

    @Override
    public TlsPeer identify(X509Certificate[] chain) throws CertificateException {
        OptionalInt nodeId = NodeIdentity.of(chain[0]);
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
                    "only node certificates are accepted; users need ssl.client.ca.location and a client port");
        }
        clients.checkClient(chain);
        return new TlsPeer(chain[0], -1);
    }
}
