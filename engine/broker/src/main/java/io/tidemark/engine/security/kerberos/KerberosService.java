// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.kerberos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import org.jspecify.annotations.Nullable;

/**
 * The Kerberos identity of a listener. Accepting a ticket needs only the keytab, so the node never logs in at the KDC. The JDK reads
 * the file again when its modification time changes. The methods may read files.
 *
 * @param principal {@code SERVICE/HOST}, with or without a realm
 * @param sessionMs the time after which a client must log in again; 0 for never
 */
public record KerberosService(String principal, Path keytab, NameRules rules, long sessionMs) {
    /** The form in which the public login settings carry a service. */
    public static Map<String, String> options(String principal, String keytab, String rules, long sessionMs) {
        return Map.of("principal", principal, "keytab", keytab, "rules", rules, "sessionMs", Long.toString(sessionMs));
    }

    /** Reads what {@link #options} returned; null for an empty map. */
    public static @Nullable KerberosService of(Map<String, String> options) {
        UnaryOperator<String> option = name -> Objects.requireNonNull(options.get(name), name);
        return options.isEmpty()
                ? null
                : new KerberosService(
                        option.apply("principal"),
                        Path.of(option.apply("keytab")),
                        NameRules.parse(option.apply("rules")),
                        Long.parseLong(option.apply("sessionMs")));
    }

    /** The first component of the principal. */
    public String serviceName() {
        return principal.substring(0, principal.indexOf('/'));
    }

    /** Throws unless the keytab has a key of the principal. */
    public void verify() throws IOException {
        if (!Files.isRegularFile(keytab) || !Files.isReadable(keytab)) {
            throw new IOException("the keytab " + keytab + " is not a readable file");
        }
        try {
            if (keys().getKeys(name()).length == 0) {
                throw new IOException("the keytab " + keytab + " has no usable key of " + name()
                        + "; list its entries with 'klist -ke'");
            }
        } catch (IllegalArgumentException invalid) {
            throw new IOException(
                    "the principal " + principal + " is invalid (" + invalid.getMessage()
                            + "); write SERVICE/HOST@REALM",
                    invalid);
        }
    }

    KerberosPrincipal name() {
        return new KerberosPrincipal(principal);
    }

    private KeyTab keys() {
        return KeyTab.getInstance(name(), keytab.toFile());
    }

    Subject subject() {
        return new Subject(true, Set.of(name()), Set.of(), Set.of(keys()));
    }

    /** The JVM's default realm, as in Kafka; without one, that of the principal. */
    String defaultRealm() {
        try {
            return new KerberosPrincipal("any").getRealm();
        } catch (IllegalArgumentException none) {
            return name().getRealm();
        }
    }
}
