// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cert;

import io.tidemark.cli.terminal.Table;
import io.tidemark.tls.NodeIdentity;
import io.tidemark.tls.Pem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/** One certificate as the commands print it. The component names are the JSON keys. */
record CertificateSummary(
        String file,
        String kind,
        String subject,
        String issuer,
        List<String> names,
        String serial,
        String notBefore,
        String notAfter,
        long daysLeft,
        String status) {
    private static final String VALID = "valid";
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";

    static List<CertificateSummary> read(Path file) throws IOException {
        List<CertificateSummary> summaries = new ArrayList<>();
        for (X509Certificate certificate : Pem.certificates(file)) {
            try {
                summaries.add(of(file, certificate, Instant.now()));
            } catch (CertificateParsingException e) {
                throw new IOException(file + " has a malformed certificate: " + e.getMessage(), e);
            }
        }
        return summaries;
    }

    private static CertificateSummary of(Path file, X509Certificate certificate, Instant now)
            throws CertificateParsingException {
        Instant from = certificate.getNotBefore().toInstant();
        Instant to = certificate.getNotAfter().toInstant();
        Collection<List<?>> names = Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        return new CertificateSummary(
                file.toAbsolutePath().normalize().toString(),
                kindOf(certificate),
                certificate.getSubjectX500Principal().getName(),
                certificate.getIssuerX500Principal().getName(),
                names.stream()
                        .map(name -> name.get(1))
                        .filter(String.class::isInstance)
                        .map(String.class::cast)
                        .toList(),
                certificate.getSerialNumber().toString(16),
                from.toString(),
                to.toString(),
                Duration.between(now, to).toDays(),
                now.isAfter(to) ? "expired" : now.isBefore(from) ? "not-yet-valid" : VALID);
    }

    private static String kindOf(X509Certificate certificate) throws CertificateParsingException {
        if (certificate.getBasicConstraints() >= 0) {
            return "ca";
        }
        if (NodeIdentity.of(certificate).isPresent()) {
            return "node";
        }
        List<String> purposes = certificate.getExtendedKeyUsage();
        return purposes != null && purposes.contains(SERVER_AUTH) ? "server" : "user";
    }

    boolean isValidFor(int days) {
        return status.equals(VALID) && daysLeft >= days;
    }

    static Table table(List<CertificateSummary> summaries, boolean isWide) {
        List<String> headers = new ArrayList<>(List.of("FILE", "KIND", "SUBJECT", "STATUS", "EXPIRES", "NAMES"));
        if (isWide) {
            headers.addAll(List.of("ISSUER", "SERIAL"));
        }
        Table table = new Table(headers.toArray(String[]::new));
        Path current = Path.of("").toAbsolutePath();
        for (CertificateSummary each : summaries) {
            Path file = Path.of(each.file);
            Object[] cells = {
                file.startsWith(current) ? current.relativize(file) : file,
                each.kind,
                each.subject,
                each.status,
                each.notAfter,
                each.names.isEmpty() ? "-" : String.join(",", each.names),
                each.issuer,
                each.serial
            };
            table.row(Arrays.copyOf(cells, headers.size()));
        }
        return table;
    }
}
