// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import io.tidemark.text.KeytabEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Kerberos tickets of one client of a Kafka source. They are obtained from the current keytab when they are needed, so a link
 * recovers by itself from an outage of the KDC or a changed key. Thread-safe.
 */
final class SourceTickets {
    static final String KEY = "tidemark.tickets";

    private static final Logger LOG = LoggerFactory.getLogger(SourceTickets.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final KeytabEntry entry;
    private final Subject subject = new Subject();
    private long renewAtMs;
    private long expiresAtMs;
    private long retryAtNanos = System.nanoTime();
    private String failure = "";

    /** Throws {@link IllegalArgumentException} for an invalid principal or a missing keytab. Does not contact the KDC. */
    SourceTickets(KeytabEntry entry) {
        Path keytab = Path.of(entry.keytab());
        if (!Files.isRegularFile(keytab) || !Files.isReadable(keytab)) {
            throw new IllegalArgumentException("the keytab " + keytab + " is not a readable file");
        }
        this.entry = entry;
        subject.getPrincipals().add(new KerberosPrincipal(entry.principal()));
    }

    /** Null for a source without Kerberos. */
    static @Nullable SourceTickets in(Map<String, ?> kafkaSettings) {
        return (SourceTickets) kafkaSettings.get(KEY);
    }

    Subject subject() {
        return subject;
    }

    String serviceName() {
        return entry.serviceName();
    }

    /** Gets a new ticket after four fifths of the last one's life, and may block for that. Returns why there is no valid one, or null. */
    synchronized @Nullable String renew() {
        if (System.currentTimeMillis() >= renewAtMs && System.nanoTime() - retryAtNanos >= 0) {
            try {
                replace(login());
            } catch (LoginException refused) {
                retryAtNanos = System.nanoTime() + RETRY_NANOS;
                // A silent KDC blocks each attempt for long, which is not worth it while the ticket lasts.
                renewAtMs = (System.currentTimeMillis() + expiresAtMs) / 2;
                failure = "cannot get a Kerberos ticket for " + entry.principal() + " with the keytab " + entry.keytab()
                        + " (" + refused.getMessage() + "); check the keytab, krb5.conf and the KDC";
                LOG.warn("Failed to log in for a Kafka source: {}", failure);
            }
        }
        return System.currentTimeMillis() < expiresAtMs || failure.isEmpty() ? null : failure;
    }

    private KerberosTicket login() throws LoginException {
        Map<String, String> options = Map.of(
                "useKeyTab", "true", "doNotPrompt", "true", "keyTab", entry.keytab(), "principal", entry.principal());
        Subject fresh = new Subject();
        Configuration modules = new Configuration() {
            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
                return new AppConfigurationEntry[] {
                    new AppConfigurationEntry(
                            KeytabEntry.MODULE, AppConfigurationEntry.LoginModuleControlFlag.REQUIRED, options)
                };
            }
        };
        new LoginContext("mirror", fresh, null, modules).login();
        return fresh.getPrivateCredentials(KerberosTicket.class).iterator().next();
    }

    /** A login in progress never finds the subject without a ticket. */
    private void replace(KerberosTicket ticket) {
        Set<KerberosTicket> old = subject.getPrivateCredentials(KerberosTicket.class);
        old.remove(ticket);
        subject.getPrivateCredentials().add(ticket);
        old.forEach(subject.getPrivateCredentials()::remove);
        long nowMs = System.currentTimeMillis();
        expiresAtMs = ticket.getEndTime().toInstant().toEpochMilli();
        renewAtMs = nowMs + (expiresAtMs - nowMs) * 4 / 5;
        failure = "";
    }
}
