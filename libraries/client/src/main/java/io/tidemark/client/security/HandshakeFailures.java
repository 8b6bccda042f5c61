// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.security;

import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Recognizes the TLS failures that another attempt will not fix, from the JDK's provider and from BoringSSL. */
final class HandshakeFailures {
    private static final int CAUSES_MAX = 12;
    /** A node on BoringSSL sends internal_error for a certificate that its trust manager refuses. */
    private static final Pattern CERTIFICATE_ALERT =
            Pattern.compile("alert:?[ _](\\w*certificate\\w*|unknown_ca|access_denied|decrypt_error|internal_error)");

    private static final Pattern PROTOCOL_ALERT =
            Pattern.compile("alert:?[ _](handshake_failure|protocol_version|no_application_protocol)");
    private static final Pattern WRONG_HOST = Pattern.compile("subject alternative|no name matching");

    private HandshakeFailures() {}

    /** The cause and its remedy; null for any other failure, such as a timeout or a node that stopped during the handshake. */
    static @Nullable String explain(@Nullable Throwable failure) {
        List<Throwable> causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .toList();
        if (causes.stream().noneMatch(SSLException.class::isInstance)) {
            return null;
        }
        String text = causes.toString().toLowerCase(Locale.ROOT);
        String detail = " (" + causes.get(causes.size() - 1).getMessage() + ")";
        if (causes.stream().anyMatch(NotSslRecordException.class::isInstance)
                || text.contains("wrong_version_number")
                || text.contains("plaintext connection")) {
            return "the node does not use TLS on this port; check the address, or remove the client's security settings";
        }
        if (causes.stream()
                .anyMatch(cause -> cause instanceof CertificateExpiredException
                        || cause instanceof CertificateNotYetValidException)) {
            return "the node's certificate has expired or is not valid yet" + detail
                    + "; renew it, or correct this machine's clock";
        }
        if (causes.stream().anyMatch(CertificateException.class::isInstance)) {
            return WRONG_HOST.matcher(text).find()
                    ? "the node's certificate is for another host" + detail
                            + "; connect by a name that it lists, or reissue it"
                    : "the node's certificate is not trusted" + detail
                            + "; set ssl.ca.location to the cluster's CA certificate";
        }
        Matcher alert = CERTIFICATE_ALERT.matcher(text);
        if (alert.find()) {
            return "the node rejected the client certificate (" + alert.group(1)
                    + "); check that ssl.certificate.location has not expired and comes from the cluster's client CA";
        }
        return PROTOCOL_ALERT.matcher(text).find()
                ? "the node refused the TLS handshake" + detail + "; check that the address is a broker's client port"
                : null;
    }
}
