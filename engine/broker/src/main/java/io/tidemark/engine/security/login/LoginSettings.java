// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import java.net.URI;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A node's settings for authentication.
 *
 * @param required whether anonymous callers are refused
 * @param plaintextAllowed whether clients may connect without TLS
 * @param mechanisms the enabled SASL mechanisms; PLAIN also stands for Basic, and OAUTHBEARER for Bearer
 * @param tokens null if no identity provider is configured
 * @param kerberos opaque options; empty if no keytab is configured
 */
public record LoginSettings(
        boolean required,
        boolean plaintextAllowed,
        List<String> mechanisms,
        PrincipalRules rules,
        @Nullable Tokens tokens,
        Map<String, String> kerberos) {
    static final String GSSAPI = "GSSAPI";

    /** A password sent over TLS. */
    public static final String PLAIN = "PLAIN";
    /** A token sent over TLS. */
    public static final String OAUTHBEARER = "OAUTHBEARER";
    /** Every supported mechanism. */
    public static final List<String> MECHANISMS = List.of("SCRAM-SHA-256", "SCRAM-SHA-512", PLAIN, OAUTHBEARER, GSSAPI);

    /**
     * Which tokens are accepted.
     *
     * @param keys the location of the issuer's JWKS
     * @param audiences a token must name at least one
     * @param subjectClaim the claim that holds the user name
     */
    public record Tokens(
            URI keys, long refreshMs, String issuer, List<String> audiences, String subjectClaim, long clockSkewMs) {}
}
