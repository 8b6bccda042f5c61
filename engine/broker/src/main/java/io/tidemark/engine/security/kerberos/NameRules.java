// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.kerberos;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.sasl.AuthenticationException;
import org.jspecify.annotations.Nullable;

/** Kafka's {@code sasl.kerberos.principal.to.local.rules}: the first rule that applies to a principal gives the user name. */
public final class NameRules {
    private static final Pattern RULE = Pattern.compile("RULE:\\[(?<count>\\d{1,9}):(?<format>[^\\]]*)]"
            + "(?:\\((?<filter>[^)]*)\\))?(?:s/(?<from>[^/]*)/(?<to>[^/]*)/(?<all>g)?)?/?(?<case>[LU])?");
    private static final Pattern PRINCIPAL = Pattern.compile("([^/@]*)(?:/([^/@]*))?@([^/@]*)");
    private static final Pattern REFERENCE = Pattern.compile("\\$(\\d*)");

    private final List<Rule> rules;

    private interface Rule {
        /** The parts are the realm and then the components. Returns null if the rule does not apply. */
        @Nullable
        String apply(List<String> parts, String defaultRealm);
    }

    private NameRules(List<Rule> rules) {
        this.rules = rules;
    }

    /** Throws {@link IllegalArgumentException} for bad syntax, a bad expression or a reference to a missing component or group. */
    public static NameRules parse(String text) {
        List<Rule> rules = new ArrayList<>();
        for (String rule : text.split(",", -1)) {
            try {
                rules.add(rule.strip().equals("DEFAULT") ? NameRules::byDefault : custom(rule.strip()));
            } catch (IllegalArgumentException | IndexOutOfBoundsException invalid) {
                String reason =
                        String.valueOf(invalid.getMessage()).lines().findFirst().orElse("");
                throw new IllegalArgumentException("rule " + (rules.size() + 1) + ": " + reason, invalid);
            }
        }
        return new NameRules(rules);
    }

    private static @Nullable String byDefault(List<String> parts, String defaultRealm) {
        return parts.get(0).equals(defaultRealm) ? parts.get(1) : null;
    }

    private static Rule custom(String text) {
        Matcher rule = RULE.matcher(text);
        if (!rule.matches()) {
            throw new IllegalArgumentException(
                    "must be DEFAULT or RULE:[n:format](pattern)s/from/to/[g][/L|/U], without a comma inside");
        }
        int count = Integer.parseInt(rule.group("count"));
        String format = rule.group("format");
        if (REFERENCE
                .matcher(format)
                .results()
                .map(reference -> reference.group(1))
                .anyMatch(index -> index.isEmpty() || Integer.parseInt(index) > count)) {
            throw new IllegalArgumentException("the format may refer only to $0 to $" + count);
        }
        Pattern filter = Pattern.compile(Objects.requireNonNullElse(rule.group("filter"), "(?s).*"));
        Pattern from = Pattern.compile(Objects.requireNonNullElse(rule.group("from"), "^"));
        String to = Objects.requireNonNullElse(rule.group("to"), "");
        // The empty alternative always matches, so the replacement is checked now and not at a login.
        String unused = Pattern.compile("|" + from).matcher("").replaceFirst(to);
        boolean all = rule.group("all") != null;
        String letterCase = Objects.requireNonNullElse(rule.group("case"), "");
        return (parts, defaultRealm) -> {
            if (parts.size() != count + 1) {
                return null;
            }
            String name = REFERENCE
                    .matcher(format)
                    .replaceAll(reference -> Matcher.quoteReplacement(parts.get(Integer.parseInt(reference.group(1)))));
            Matcher found = from.matcher(name);
            return filter.matcher(name).matches()
                    ? inCase(all ? found.replaceAll(to) : found.replaceFirst(to), letterCase)
                    : null;
        };
    }

    private static String inCase(String name, String letterCase) {
        return switch (letterCase) {
            case "L" -> name.toLowerCase(Locale.ROOT);
            case "U" -> name.toUpperCase(Locale.ROOT);
            default -> name;
        };
    }

    /** The user name of {@code NAME@REALM} or {@code NAME/HOST@REALM}. */
    public String userOf(String principal, String defaultRealm) throws AuthenticationException {
        Matcher name = PRINCIPAL.matcher(principal);
        if (name.matches()) {
            List<String> parts = Stream.of(name.group(3), name.group(1), name.group(2))
                    .filter(Objects::nonNull)
                    .toList();
            for (Rule rule : rules) {
                String user = rule.apply(parts, defaultRealm);
                if (user != null && (user.contains("/") || user.contains("@"))) {
                    throw new AuthenticationException("sasl.kerberos.principal.to.local.rules maps " + principal
                            + " to " + user + ", but the result must contain neither / nor @");
                }
                if (user != null) {
                    return user;
                }
            }
        }
        throw new AuthenticationException("no rule of sasl.kerberos.principal.to.local.rules applies to " + principal
                + "; the node's default realm is " + defaultRealm);
    }
}
