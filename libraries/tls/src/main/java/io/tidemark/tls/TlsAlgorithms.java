// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import io.netty.handler.ssl.OpenSsl;
import java.util.List;

/** The protocol versions and cipher suites of every connection, in order of preference. */
public final class TlsAlgorithms {
    /** TLS 1.3 and 1.2. */
    public static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    /** Forward-secret AEAD suites. AES-128-GCM is first because processors accelerate it. */
    public static final List<String> CIPHERS = List.of(
            "TLS_AES_128_GCM_SHA256",
            "TLS_AES_256_GCM_SHA384",
            "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384");

    private TlsAlgorithms() {}

    /** The implementation in use: BoringSSL if netty-tcnative is on the class path and loads, otherwise JDK. */
    public static String provider() {
        return OpenSsl.isAvailable() ? OpenSsl.versionString() : "JDK";
    }
}
