// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node's id in its certificate: the subject alternative name {@code URI:tidemark://node/ID}. Certificates are issued before a
 * cluster has an id, so the node CA is what distinguishes clusters.
 */
public final class NodeIdentity {
    private static final String PREFIX = "tidemark://node/";
    private static final Pattern FORMAT = Pattern.compile(PREFIX + "(0|[1-9][0-9]{0,8})");
    private static final int URI_NAME_TYPE = 6;

    private NodeIdentity() {}

    /** The subject alternative name of a node. */
    public static String uri(int nodeId) {
        return PREFIX + nodeId;
    }

    /** The id that a certificate claims; empty unless it names exactly one node. This does not verify the issuer. */
    public static OptionalInt of(X509Certificate certificate) {
        Collection<List<?>> names;
        try {
            names = Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        } catch (CertificateParsingException malformed) {
            return OptionalInt.empty();
        }
        int[] ids = names.stream()
                .filter(name -> name.get(0).equals(URI_NAME_TYPE))
                .map(name -> FORMAT.matcher((String) name.get(1)))
                .filter(Matcher::matches)
                .mapToInt(match -> Integer.parseInt(match.group(1)))
                .distinct()
                .toArray();
        return ids.length == 1 ? OptionalInt.of(ids[0]) : OptionalInt.empty();
    }
}
