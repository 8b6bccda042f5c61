// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Applies the latest {@link TrustPolicy} to each handshake. */
final class CurrentTrust extends X509ExtendedTrustManager {
    private final Supplier<TrustPolicy> source;

    CurrentTrust(Supplier<TrustPolicy> source) {
        this.source = source;
    }

    private interface Check {
        void apply(X509ExtendedTrustManager verifier) throws CertificateException;
    }

    private void checkServer(X509Certificate[] chain, String authType, Check withHost) throws CertificateException {
        TrustPolicy policy = source.get();
        if (policy.verifiesHost(chain[0])) {
            withHost.apply(policy.servers().verifier());
        } else {
            policy.servers().verifier().checkServerTrusted(chain, authType);
        }
        policy.servers().checkRestrictions(chain);
        policy.checkServer(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkServer(chain, authType, verifier -> verifier.checkServerTrusted(chain, authType, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkServer(chain, authType, verifier -> verifier.checkServerTrusted(chain, authType, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("cannot verify a host name without the connection");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        source.get().identify(chain);
    }

    /** None, so that a client presents a foreign certificate and is refused, instead of silently becoming anonymous. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
