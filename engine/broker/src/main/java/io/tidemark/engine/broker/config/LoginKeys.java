// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.Setting;
import io.tidemark.config.Settings;
import io.tidemark.config.ValueType;
import io.tidemark.engine.security.login.LoginSettings;
import io.tidemark.engine.security.login.PrincipalRules;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The node settings for authentication. */
public final class LoginKeys {
    private static final ValueType<List<String>> LIST =
            ValueType.of("a comma-separated list", text -> Stream.of(text.split(",", -1))
                    .map(String::strip)
                    .filter(item -> !item.isEmpty())
                    .distinct()
                    .toList());

    public final Setting<Boolean> required;
    public final Setting<Boolean> anonymousMetrics;
    public final KerberosKeys kerberos;
    private final Setting<PrincipalRules> rules;
    private final Setting<List<String>> mechanisms;
    private final Setting<Optional<URI>> keys;
    private final Setting<Long> refreshMs;
    private final Setting<String> issuer;
    private final Setting<List<String>> audiences;
    private final Setting<String> subjectClaim;
    private final Setting<Long> clockSkewSeconds;

    LoginKeys(Settings all) {
        required = all.define(
                "authentication.required",
                "false",
                ValueType.BOOLEAN,
                "Whether callers without a certificate, password or token are refused. Probes stay open.");
        anonymousMetrics = all.define(
                "metrics.anonymous",
                "false",
                ValueType.BOOLEAN,
                "Whether a node with TLS serves /metrics to everyone, also over plain HTTP.");
        rules = all.define(
                "ssl.principal.mapping.rules",
                "DEFAULT",
                ValueType.of("a comma-separated list of RULE:pattern/replacement/ and DEFAULT", PrincipalRules::parse),
                "Maps the subject of a client certificate to a user name. DEFAULT keeps the whole subject.");
        mechanisms = all.define(
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-256,SCRAM-SHA-512,PLAIN,OAUTHBEARER",
                LIST.map(LoginKeys::knownMechanisms),
                "Login mechanisms of a node with TLS. On gRPC and HTTP, PLAIN enables Basic and OAUTHBEARER Bearer.");
        keys = all.define(
                "sasl.oauthbearer.jwks.endpoint.url",
                "",
                ValueType.of("an https: or file: URL", LoginKeys::keyLocation).optional(),
                "Location of the identity provider's signing keys. Empty disables tokens.");
        refreshMs = all.define(
                "sasl.oauthbearer.jwks.endpoint.refresh.ms",
                "300000",
                ValueType.millis(1_000, 86_400_000),
                "Interval between reloads of the signing keys. A token with an unknown key also causes one.");
        issuer = all.define(
                "sasl.oauthbearer.expected.issuer", "", ValueType.TEXT, "The iss claim that tokens must have.");
        audiences = all.define(
                "sasl.oauthbearer.expected.audience", "", LIST, "A token's aud claim must include one of these.");
        subjectClaim = all.define(
                "sasl.oauthbearer.sub.claim.name", "sub", ValueType.TEXT, "The claim that contains the user name.");
        clockSkewSeconds = all.define(
                "sasl.oauthbearer.clock.skew.seconds",
                "30",
                ValueType.number(0, 3_600),
                "Tolerance for a token's exp and nbf claims, in seconds.");
        kerberos = new KerberosKeys(all);
        all.hint("nodes authenticate with their certificates: see ssl.node.mode", "security.", "sasl.mechanism.");
        all.hint(
                "passwords are stored in the cluster: see `tidemark user`; for Kerberos, use " + KerberosKeys.JAAS,
                "sasl.jaas.config");
    }

    private static List<String> knownMechanisms(List<String> given) {
        List<String> names =
                given.stream().map(name -> name.toUpperCase(Locale.ROOT)).toList();
        if (!LoginSettings.MECHANISMS.containsAll(names)) {
            throw new IllegalArgumentException("must list only " + String.join(", ", LoginSettings.MECHANISMS));
        }
        return names;
    }

    /** An attacker who can alter the keys in transit can log in as anyone. */
    private static URI keyLocation(String text) {
        URI location = URI.create(text);
        String host = Objects.requireNonNullElse(location.getHost(), "");
        boolean valid =
                switch (String.valueOf(location.getScheme())) {
                    case "file" ->
                        !location.isOpaque()
                                && location.getAuthority() == null
                                && Path.of(location).isAbsolute();
                    case "https" -> !host.isEmpty();
                    case "http" -> List.of("localhost", "127.0.0.1", "[::1]").contains(host);
                    default -> false;
                };
        if (!valid || location.getUserInfo() != null) {
            throw new IllegalArgumentException(
                    "must be https://HOST/PATH or file:///PATH; http:// is accepted only for localhost");
        }
        return location;
    }

    public void check(NodeValues config, TlsKeys tls) throws InvalidConfig {
        if (config.get(required) && !tls.authenticatesNodes(config)) {
            throw new InvalidConfig(
                    "authentication.required needs ssl.certificate.location and ssl.node.mode=require, because nodes authenticate with their certificates");
        }
        boolean tokens = config.get(keys).isPresent();
        if (tokens == config.get(issuer).isEmpty()
                || tokens == config.get(audiences).isEmpty()) {
            throw new InvalidConfig(
                    "set all or none of " + keys.name() + ", " + issuer.name() + " and " + audiences.name());
        }
        for (Setting<?> key : List.of(keys, mechanisms, rules)) {
            if (!tls.isEnabled(config) && !config.text(key).equals(key.defaultText())) {
                throw new InvalidConfig(
                        key.name() + " has no effect without TLS; set ssl.certificate.location or remove it");
            }
        }
    }

    public LoginSettings settings(NodeValues config, boolean plaintextAllowed) {
        LoginSettings.Tokens tokens = config.get(keys)
                .map(location -> new LoginSettings.Tokens(
                        location,
                        config.get(refreshMs),
                        config.get(issuer),
                        config.get(audiences),
                        config.get(subjectClaim),
                        TimeUnit.SECONDS.toMillis(config.get(clockSkewSeconds))))
                .orElse(null);
        return new LoginSettings(
                config.get(required),
                plaintextAllowed,
                config.get(mechanisms),
                config.get(rules),
                tokens,
                kerberos.options(config));
    }
}
