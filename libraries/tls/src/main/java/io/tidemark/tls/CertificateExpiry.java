// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The certificate of a file that expires first.
 *
 * @param role {@code node}, {@code node_ca}, {@code client_ca}, {@code listener_NAME} or {@code listener_NAME_client_ca}
 * @param subject its distinguished name, or its URI names if that is empty
 * @param notAfter when it expires
 */
public record CertificateExpiry(String role, String subject, Instant notAfter) {
    static CertificateExpiry earliest(String role, List<X509Certificate> certificates) {
        X509Certificate first = Collections.min(certificates, Comparator.comparing(X509Certificate::getNotAfter));
        String subject = first.getSubjectX500Principal().getName();
        return new CertificateExpiry(
                role,
                subject.isEmpty() ? String.join(", ", NodeIdentity.uris(first)) : subject,
                first.getNotAfter().toInstant());
    }
}
