// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import io.tidemark.tls.NodeIdentity;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Kafka's {@code ssl.principal.mapping.rules} (KIP-371): the first rule that matches a certificate's subject gives the user name.
 * A {@code URI:} rule matches the certificate's only URI name instead, such as a SPIFFE id.
 */
public final class PrincipalRules {
    private static final String PART = "((?:[^\\\\/]|\\\\.)*+)";
    private static final Pattern RULE =
            Pattern.compile("\\s*(?:DEFAULT|(RULE|URI):" + PART + "/" + PART + "/([LU]?))\\s*(?:,|$)");

    private final List<Rule> rules;

    private record Rule(boolean byUri, Pattern pattern, String replacement, String letterCase) {}

    private PrincipalRules(List<Rule> rules) {
        this.rules = rules;
    }

    /** Throws {@link IllegalArgumentException} for bad syntax, a bad expression or a reference to a missing group. */
    public static PrincipalRules parse(String text) {
        List<Rule> rules = new ArrayList<>();
        Matcher next = RULE.matcher(text);
        int at = 0;
        do {
            if (!next.region(at, text.length()).lookingAt()) {
                throw new IllegalArgumentException("rule " + (rules.size() + 1)
                        + " must be DEFAULT or RULE:pattern/replacement/[L|U], or the same with URI:");
            }
            rules.add(
                    next.group(1) == null
                            ? rule("RULE", "(?s).*", "$0", "")
                            : rule(next.group(1), next.group(2), next.group(3), next.group(4)));
            at = next.end();
        } while (at < text.length());
        return new PrincipalRules(rules);
    }

    private static Rule rule(String kind, String pattern, String replacement, String letterCase) {
        try {
            Rule rule = new Rule(kind.equals("URI"), Pattern.compile(pattern), replacement, letterCase);
            // The empty alternative always matches, so the replacement is checked now and not at a login.
            String unused = Pattern.compile("|" + pattern).matcher("").replaceFirst(replacement);
            return rule;
        } catch (IllegalArgumentException | IndexOutOfBoundsException invalid) {
            throw new IllegalArgumentException(
                    kind + ":" + pattern + "/" + replacement + "/ is invalid: "
                            + String.valueOf(invalid.getMessage())
                                    .lines()
                                    .findFirst()
                                    .orElse(""),
                    invalid);
        }
    }

    String userOf(X509Certificate certificate) {
        return userOf(certificate.getSubjectX500Principal().getName(), NodeIdentity.uris(certificate));
    }

    /** The user name for a subject in RFC 2253 form. A certificate with several URI names has no URI identity. */
    String userOf(String subject, List<String> uris) {
        for (Rule rule : rules) {
            if (rule.byUri && uris.size() != 1) {
                continue;
            }
            Matcher matcher = rule.pattern.matcher(rule.byUri ? uris.get(0) : subject);
            if (matcher.matches()) {
                StringBuilder name = new StringBuilder();
                matcher.appendReplacement(name, rule.replacement);
                return switch (rule.letterCase) {
                    case "L" -> name.toString().toLowerCase(Locale.ROOT);
                    case "U" -> name.toString().toUpperCase(Locale.ROOT);
                    default -> name.toString();
                };
            }
        }
        throw LoginException.refused(
                "no rule of ssl.principal.mapping.rules matches the certificate subject " + subject);
    }
}
