// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/** Decides which peers may complete a handshake. Immutable. */
interface TrustPolicy {
    /** The CAs that issue the certificates of servers. */
    Authorities servers();

    /** Whether this certificate of a server must name the host that was dialed. */
    boolean verifiesHost(X509Certificate server);

    /** A further check of a server whose chain and host name are valid. */
    default void checkServer(X509Certificate certificate) throws CertificateException {}

    /** Verifies the chain of a peer that has connected. */
    default TlsPeer identify(X509Certificate[] chain) throws CertificateException {
        throw new CertificateException("a client accepts no connections");
    }
}
