// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** A set of trusted CAs. */
record Authorities(X509ExtendedTrustManager verifier) {
    /** @param file null for the JVM's trust store */
    static Authorities load(@Nullable Path file) throws TlsException {
        List<X509Certificate> certificates = file == null ? List.of() : Pem.certificates(file);
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate certificate : certificates) {
                store.setCertificateEntry("ca-" + store.size(), certificate);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(file == null ? null : store);
            return new Authorities((X509ExtendedTrustManager) factory.getTrustManagers()[0]);
        } catch (GeneralSecurityException | IOException e) {
            throw new TlsException(
                    "cannot use the CAs in " + (file == null ? "the JVM's trust store" : file) + ": " + e.getMessage(),
                    e);
        }
    }

    List<X509Certificate> certificates() {
        return List.of(verifier.getAcceptedIssuers());
    }

    boolean includes(Authorities other) {
        return equals(other) || certificates().containsAll(other.certificates());
    }

    void checkClient(X509Certificate[] chain) throws CertificateException {
        verifier.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
    }
}
