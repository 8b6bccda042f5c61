// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.internal.kerberos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;

/**
 * The Kerberos identity of a listener. Accepting a ticket needs only the keytab, so the node never logs in at the KDC. The JDK reads
 * the file again when its modification time changes. The methods may read files.
 *
 * @param principal {@code SERVICE/HOST}, with or without a realm
 * @param sessionMs the time after which a client must log in again; 0 for never
 */
public record KerberosService(String principal, Path keytab, NameRules rules, long sessionMs) {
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
