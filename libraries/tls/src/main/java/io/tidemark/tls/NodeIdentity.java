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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How a certificate names a node: by a URI among its subject alternative names, by default {@code tidemark://node/ID}.
 * Certificates are issued before a cluster has an id, so the node CA or the URI's form is what distinguishes clusters.
 */
public final class NodeIdentity {
    private static final String ID = "{id}";
    private static final String PREFIX = "tidemark://node/";
    private static final int URI_NAME_TYPE = 6;

    /** A digit beside the id would let two templates read one URI as different nodes. */
    private static final Pattern TEMPLATE =
            Pattern.compile("[a-z][a-z0-9+.-]*://[\\w.:/-]*(?<!\\d)\\{id}(?!\\d)[\\w.:/-]*");

    /** The URIs that {@code tidemark cert} issues. */
    public static final NodeIdentity DEFAULT = parse(PREFIX + ID);

    private final List<String> templates;
    private final List<Pattern> formats;

    private NodeIdentity(List<String> templates) {
        this.templates = templates;
        this.formats = templates.stream()
                .map(template -> Pattern.compile(Pattern.quote(template).replace(ID, "\\E(0|[1-9][0-9]{0,8})\\Q")))
                .toList();
    }

    /** Reads URIs that are separated by commas and hold {@code {id}} once; throws {@link IllegalArgumentException}. */
    public static NodeIdentity parse(String text) {
        List<String> templates =
                Stream.of(text.split(",", -1)).map(String::strip).toList();
        if (!templates.stream().allMatch(TEMPLATE.asMatchPredicate())) {
            throw new IllegalArgumentException(
                    "must be URIs that contain {id} once and not beside a digit, such as spiffe://example.org/tidemark/{id}");
        }
        return new NodeIdentity(templates);
    }

    /** The default subject alternative name of a node. */
    public static String uri(int nodeId) {
        return PREFIX + nodeId;
    }

    /** The id that a certificate claims in the default form; empty unless it names exactly one node. This does not verify the issuer. */
    public static OptionalInt of(X509Certificate certificate) {
        return DEFAULT.idOf(certificate);
    }

    /** The URIs among a certificate's subject alternative names; none if that extension is malformed. */
    public static List<String> uris(X509Certificate certificate) {
        return names(certificate).stream()
                .filter(name -> name.get(0).equals(URI_NAME_TYPE))
                .map(name -> (String) name.get(1))
                .toList();
    }

    /** Whether a SPIFFE id is the certificate's only name. Such a certificate identifies a workload wherever it runs. */
    static boolean isOnlySpiffeId(X509Certificate certificate) {
        return names(certificate).size() == 1
                && uris(certificate).stream().anyMatch(uri -> uri.startsWith("spiffe://"));
    }

    private static Collection<List<?>> names(X509Certificate certificate) {
        try {
            return Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        } catch (CertificateParsingException malformed) {
            return List.of();
        }
    }

    OptionalInt idOf(X509Certificate certificate) {
        int[] ids = uris(certificate).stream()
                .flatMap(uri -> formats.stream().map(format -> format.matcher(uri)))
                .filter(Matcher::matches)
                .mapToInt(match -> Integer.parseInt(match.group(1)))
                .distinct()
                .toArray();
        return ids.length == 1 ? OptionalInt.of(ids[0]) : OptionalInt.empty();
    }

    /** The names that a node may have, for messages. */
    String describe(int nodeId) {
        return templates.stream()
                .map(template -> "URI:" + template.replace(ID, Integer.toString(nodeId)))
                .collect(Collectors.joining(" or "));
    }

    /** The value of {@code ssl.node.identity}. */
    @Override
    public String toString() {
        return String.join(",", templates);
    }
}
