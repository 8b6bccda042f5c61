// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;

/** The TLS implementation of a port. */
public enum TlsProvider {
    /** BoringSSL if it loads, otherwise the JDK. It asks peers only for RSA, P-256 and P-384 keys, which Netty cannot change. */
    AUTO,
    /** The JDK, which is slower, and also accepts P-521, Ed25519 and Ed448 keys. */
    JDK;

    SslProvider netty() {
        return this == AUTO && OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
    }

    /** The name and version of the implementation. */
    public String describe() {
        return this == AUTO ? TlsAlgorithms.provider() : "JDK";
    }
}
