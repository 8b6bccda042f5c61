// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.engine.security.login.LoginSettings;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.tls.ListenerTls;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A listener for clients only: a named one, or {@code kafka.listener}.
 *
 * @param name in upper case
 * @param protocol null if it has the security of the node's own listener
 * @param settings the node's settings, with those of this listener on top
 */
public record ListenerConfig(
        String name,
        Endpoint bind,
        Endpoint advertised,
        @Nullable SecurityProtocol protocol,
        NodeValues settings) {
    /** The name under which {@code kafka.listener} has settings of its own. */
    static final String KAFKA = "KAFKA";

    public boolean allowsTls() {
        return ConfigKey.TLS.isEnabled(settings) && (protocol == null || protocol.isEncrypted());
    }

    public boolean allowsPlaintext() {
        return protocol == null ? ConfigKey.TLS.allowsPlaintextClients(settings) : !protocol.isEncrypted();
    }

    public boolean requiresLogin() {
        return usesSasl() || settings.get(ConfigKey.LOGIN.required);
    }

    boolean usesSasl() {
        return protocol != null && protocol.usesSasl();
    }

    boolean hasOwn(String setting) {
        return settings.isSet(ListenerOverrides.key(name, setting));
    }

    /** As in Kafka, a protocol without SASL offers no mechanism, unless this listener lists some itself. */
    public LoginSettings logins() {
        LoginSettings all = ConfigKey.LOGIN.settings(settings, allowsPlaintext());
        boolean sasl = protocol == null || usesSasl() || hasOwn(ListenerOverrides.MECHANISMS);
        return new LoginSettings(
                requiresLogin(),
                allowsPlaintext(),
                sasl ? all.mechanisms() : List.of(),
                all.rules(),
                all.tokens(),
                all.kerberos());
    }

    /** {@code kafka.listener} accepts nodes, and may advertise a host that the node's certificate lacks. */
    public ListenerTls tls(boolean kafkaOnly) {
        ListenerTls.Certificates certificates =
                kafkaOnly ? ListenerTls.Certificates.USERS_AND_NODES : ListenerTls.Certificates.USERS;
        boolean checksHost = allowsTls() && (!kafkaOnly || hasOwn(ListenerOverrides.CERTIFICATE));
        return new ListenerTls(
                name.toLowerCase(Locale.ROOT),
                ConfigKey.TLS.files(settings),
                checksHost ? advertised.host() : null,
                allowsTls(),
                allowsPlaintext(),
                usesSasl() ? ListenerTls.Certificates.NONE : certificates,
                ConfigKey.TLS.provider(settings));
    }

    /** Refuses security that the listener cannot provide, or that would silently undo the node's. */
    void check(boolean hasOwnSettings) throws InvalidConfig {
        String required = ListenerOverrides.key(name, "authentication.required");
        boolean needsTls = hasOwnSettings || (protocol != null && protocol != SecurityProtocol.PLAINTEXT);
        if (needsTls && !ConfigKey.TLS.hasNodeCa(settings)) {
            throw new InvalidConfig(
                    "the security of the listener " + name
                            + " needs ssl.certificate.location and ssl.ca.location for the node itself; 'tidemark cert' issues them");
        }
        if (protocol == SecurityProtocol.PLAINTEXT && requiresLogin()) {
            throw new InvalidConfig("the listener " + name + " is PLAINTEXT and has no logins, but authentication is"
                    + " required; choose another protocol, or admit anonymous clients with " + required + "=false");
        }
        if (usesSasl() && hasOwn("authentication.required") && !settings.get(ConfigKey.LOGIN.required)) {
            throw new InvalidConfig(
                    "the listener " + name + " is " + protocol + " and always requires a login; remove " + required);
        }
        if (usesSasl()
                && logins().mechanisms().stream()
                        .noneMatch(mechanism -> allowsTls()
                                || mechanism.startsWith("SCRAM-")
                                || mechanism.equals(KerberosKeys.GSSAPI))) {
            throw new InvalidConfig(
                    "the listener " + name + " is " + protocol + " and has no usable mechanism; list one in "
                            + ListenerOverrides.key(name, ListenerOverrides.MECHANISMS)
                            + " (without TLS, only SCRAM and GSSAPI are offered)");
        }
        checkSettingsApply();
    }

    /** A setting that the protocol ignores would make the listener look stricter than it is. */
    private void checkSettingsApply() throws InvalidConfig {
        String subject = "the listener " + name + " is " + protocol;
        if (!allowsTls() && hasOwn(ListenerOverrides.CERTIFICATE)) {
            throw new InvalidConfig(subject + " and would not use its certificate;"
                    + " map it to SSL or SASL_SSL in listener.security.protocol.map");
        }
        for (String setting : List.of(ListenerOverrides.CLIENT_CA, ListenerOverrides.RULES)) {
            if ((usesSasl() || !allowsTls()) && hasOwn(setting)) {
                throw new InvalidConfig(subject + " and asks clients for no certificate; map it to SSL, or remove "
                        + ListenerOverrides.key(name, setting));
            }
        }
        if (protocol == SecurityProtocol.PLAINTEXT && hasOwn(ListenerOverrides.MECHANISMS)) {
            throw new InvalidConfig(subject + " and requires no login; map it to SASL_PLAINTEXT, or remove "
                    + ListenerOverrides.key(name, ListenerOverrides.MECHANISMS));
        }
    }
}
