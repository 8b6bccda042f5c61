// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import io.tidemark.text.KeytabEntry;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import javax.security.auth.Subject;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.Login;
import org.jspecify.annotations.Nullable;

/**
 * Makes Kafka's client use {@link SourceTickets}. Its own Kerberos login blocks the creation of a client, and stops renewing after
 * some failures.
 */
final class SourceKerberos {
    private static final String PROTOCOL = "security.protocol";
    private static final String MECHANISM = "sasl.mechanism";
    private static final String PREFIX = "sasl.kerberos.";

    /** They tune the renewal in Kafka's clients. */
    private static final List<String> IGNORED =
            List.of("kinit.cmd", "min.time.before.relogin", "ticket.renew.jitter", "ticket.renew.window.factor");

    private SourceKerberos() {}

    /**
     * Takes the Kerberos settings out of a source's, leaving those of its transport. Returns Kafka's settings for them; none if there
     * are none. Throws {@link IllegalArgumentException}.
     */
    static Map<String, Object> extract(Map<String, String> values) {
        String mechanism = values.getOrDefault(MECHANISM, "").strip().toUpperCase(Locale.ROOT);
        if (!mechanism.equals("GSSAPI") && !values.containsKey(PREFIX + "keytab")) {
            return Map.of();
        }
        values.remove(MECHANISM);
        IGNORED.forEach(name -> values.remove(PREFIX + name));
        KeytabEntry entry =
                new KeytabEntry(take(values, "principal"), take(values, "keytab"), take(values, "service.name"));
        String protocol = values.getOrDefault(PROTOCOL, "SASL_SSL").strip().toUpperCase(Locale.ROOT);
        if (!List.of("SASL_SSL", "SASL_PLAINTEXT").contains(protocol)
                || !List.of("", "GSSAPI").contains(mechanism)
                || values.keySet().stream().anyMatch(name -> name.startsWith("sasl.") && !name.startsWith(PREFIX))) {
            throw new IllegalArgumentException("Kerberos needs security.protocol=SASL_SSL or SASL_PLAINTEXT and"
                    + " sasl.mechanism=GSSAPI, and no password or token");
        }
        values.put(PROTOCOL, protocol.substring("SASL_".length()));
        // Kafka shares a login among the clients that have the same JAAS text.
        String unshared = KeytabEntry.MODULE + " required client=\"" + UUID.randomUUID() + "\";";
        return Map.of(
                PROTOCOL,
                protocol,
                MECHANISM,
                "GSSAPI",
                "sasl.jaas.config",
                unshared,
                "sasl.login.class",
                TicketLogin.class,
                SourceTickets.KEY,
                new SourceTickets(entry));
    }

    private static String take(Map<String, String> values, String name) {
        String value =
                Objects.requireNonNullElse(values.remove(PREFIX + name), "").strip();
        if (value.isEmpty()) {
            throw new IllegalArgumentException(
                    "Kerberos needs sasl.kerberos.service.name, and a sasl.jaas.config with a"
                            + " keyTab and a principal or else sasl.kerberos.keytab and sasl.kerberos.principal");
        }
        return value;
    }

    /** Public, because Kafka instantiates it. */
    public static final class TicketLogin implements Login {
        private @Nullable SourceTickets tickets;

        @Override
        public void configure(
                Map<String, ?> settings, String name, Configuration modules, AuthenticateCallbackHandler handler) {
            tickets = SourceTickets.in(settings);
        }

        @Override
        public @Nullable LoginContext login() {
            return null;
        }

        @Override
        public Subject subject() {
            return Objects.requireNonNull(tickets).subject();
        }

        /** Kafka asks before each login at a broker, on the client's network thread. Without a ticket, that login fails and is retried. */
        @Override
        public String serviceName() {
            Objects.requireNonNull(tickets).renew();
            return tickets.serviceName();
        }

        @Override
        public void close() {}
    }
}
