// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** A set of trusted CAs, and the certificates that they have revoked. */
record Authorities(X509ExtendedTrustManager verifier, Revocations revocations) {
    /** The JDK's limit for a chain in a handshake. It bounds the signature checks. */
    private static final int CHAIN_MAX = 10;

    /** @param file null for the JVM's trust store */
    static Authorities load(@Nullable Path file, @Nullable String password, Revocations revocations)
            throws TlsException {
        List<X509Certificate> certificates = file == null
                ? List.of()
                : KeyStores.isStore(file) ? KeyStores.trusted(file, password) : Pem.certificates(file);
        return of(certificates, file, revocations);
    }

    /** @param file where the certificates come from; null for the JVM's trust store */
    static Authorities of(List<X509Certificate> certificates, @Nullable Path file, Revocations revocations)
            throws TlsException {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate certificate : certificates) {
                store.setCertificateEntry("ca-" + store.size(), certificate);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(file == null ? null : store);
            return new Authorities((X509ExtendedTrustManager) factory.getTrustManagers()[0], revocations);
        } catch (GeneralSecurityException | IOException e) {
            throw new TlsException(
                    "cannot use the CAs in " + (file == null ? "the JVM's trust store" : file) + ": " + e.getMessage(),
                    e);
        }
    }

    List<X509Certificate> certificates() {
        return List.of(verifier.getAcceptedIssuers());
    }

    /** Whether every peer that {@code other} accepts is still accepted. */
    boolean includes(Authorities other) {
        return equals(other)
                || (certificates().containsAll(other.certificates()) && revocations.equals(other.revocations));
    }

    void checkClient(X509Certificate[] chain) throws CertificateException {
        verifier.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
        checkRestrictions(chain);
    }

    /** Checks what the JDK omits for a chain that it accepts: revocations, and the path length of the trusted CA itself. */
    void checkRestrictions(X509Certificate[] chain) throws CertificateException {
        for (X509Certificate certificate : chain) {
            revocations.check(certificate);
        }
        List<X509Certificate> all = certificates();
        if (chain.length > 1 && !leadsToCa(chain, all)) {
            throw new CertificateException(
                    "the chain has more intermediate CAs than the path length of its trusted CA allows");
        }
        // A peer need not send an intermediate CA that is in the CA file.
        List<X509Certificate> unrevoked = withoutRevoked(all);
        if (unrevoked.size() < all.size() && !leadsToCa(chain, unrevoked)) {
            throw new CertificateException("a CA of " + chain[0].getSubjectX500Principal() + " is revoked");
        }
    }

    /** Leaves out the revoked CAs and those below them. */
    private List<X509Certificate> withoutRevoked(List<X509Certificate> cas) {
        List<X509Certificate> kept = new ArrayList<>(cas);
        List<X509Certificate> level = cas.stream().filter(revocations::includes).toList();
        while (kept.removeAll(level)) {
            List<X509Certificate> above = level;
            level = kept.stream()
                    .filter(ca -> above.stream().anyMatch(issuer -> issued(issuer, ca)) && !issued(ca, ca))
                    .toList();
        }
        return kept;
    }

    /** A breadth-first search, because peers send chains in any order and with surplus certificates. */
    private static boolean leadsToCa(X509Certificate[] chain, List<X509Certificate> trusted) {
        List<X509Certificate> level = List.of(chain[0]);
        int intermediates = 0;
        for (int depth = 0; depth < CHAIN_MAX; depth++) {
            for (X509Certificate ca : trusted) {
                // Version 1 roots and pinned certificates have no constraint.
                int limit = ca.getBasicConstraints();
                if (level.contains(ca) || ((limit < 0 || intermediates <= limit) && issuedAny(ca, level))) {
                    return true;
                }
            }
            List<X509Certificate> below = level;
            level = Stream.of(chain)
                    .limit(CHAIN_MAX)
                    .filter(each -> each.getBasicConstraints() >= 0
                            && !trusted.contains(each)
                            && !below.contains(each)
                            && issuedAny(each, below))
                    .toList();
            // RFC 5280 does not count a CA's own new key, as in a rollover.
            if (!level.stream().allMatch(ca -> ca.getSubjectX500Principal().equals(ca.getIssuerX500Principal()))) {
                intermediates++;
            }
        }
        return false;
    }

    private static boolean issuedAny(X509Certificate issuer, List<X509Certificate> certificates) {
        return certificates.stream().anyMatch(certificate -> issued(issuer, certificate));
    }

    private static boolean issued(X509Certificate issuer, X509Certificate certificate) {
        if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }
}
