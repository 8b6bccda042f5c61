// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Certificate revocation lists. The operator installs the file, so it is trusted like a CA file: a list applies without a
 * signature check, also after its next update is due, and a CA without a list has revoked nothing.
 */
record Revocations(List<X509CRL> lists) {
    static final Revocations NONE = new Revocations(List.of());

    /** An editor may have appended a line end to a binary file. */
    private static final int LINE_END_BYTES = 2;

    /** Reads any number of lists, in DER or in PEM. */
    static Revocations load(@Nullable Path file) throws TlsException {
        if (file == null) {
            return NONE;
        }
        byte[] bytes = Pem.read(file);
        List<X509CRL> lists = new ArrayList<>();
        try {
            boolean isDer = bytes.length > 1 && bytes[0] == Pem.DER_SEQUENCE && bytes[1] < 0;
            for (byte[] der : isDer ? List.of(bytes) : Pem.contents(file, "X509 CRL")) {
                ByteArrayInputStream rest = new ByteArrayInputStream(der);
                do {
                    lists.add((X509CRL) CertificateFactory.getInstance("X.509").generateCRL(rest));
                } while (rest.available() > LINE_END_BYTES);
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new TlsException("a revocation list in " + file + " is corrupt; copy it again", e);
        }
        return new Revocations(List.copyOf(lists));
    }

    boolean includes(X509Certificate certificate) {
        return lists.stream().anyMatch(list -> list.getRevokedCertificate(certificate) != null);
    }

    void check(X509Certificate certificate) throws CertificateException {
        if (includes(certificate)) {
            throw new CertificateException(
                    "the certificate of " + certificate.getSubjectX500Principal() + " is revoked");
        }
    }
}
