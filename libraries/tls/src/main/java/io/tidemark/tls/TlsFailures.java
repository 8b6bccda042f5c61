// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Objects;

/** Explains failed handshakes. */
public final class TlsFailures {
    private static final int REASON_MAX_CHARS = 200;

    private TlsFailures() {}

    /** The root cause in one short line. It may quote the peer, so control characters are replaced. */
    public static String describe(Throwable failure) {
        Throwable root = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            root = cause;
        }
        if (root instanceof CertificateExpiredException) {
            return "the certificate has expired";
        }
        if (root instanceof CertificateNotYetValidException) {
            return "the certificate is not valid yet";
        }
        if (root instanceof CertPathBuilderException) {
            return "no valid chain leads to a trusted CA";
        }
        String reason =
                Objects.requireNonNullElse(root.getMessage(), root.getClass().getSimpleName());
        return reason.substring(0, Math.min(reason.length(), REASON_MAX_CHARS)).replaceAll("\\p{Cc}", " ");
    }
}
