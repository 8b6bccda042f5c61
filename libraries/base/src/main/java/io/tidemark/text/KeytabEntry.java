// SPDX-License-Identifier: Apache-2.0
package io.tidemark.text;

import java.util.List;
import java.util.Map;

/**
 * A JAAS entry for a Kerberos principal whose keys are in a keytab.
 *
 * @param serviceName empty if the entry has none
 */
public record KeytabEntry(String principal, String keytab, String serviceName) {
    public static final String MODULE = "com.sun.security.auth.module.Krb5LoginModule";

    /** Only the first four have an effect. Any other option might be a secret, which a node would show among its settings. */
    private static final List<String> OPTIONS = List.of(
            "useKeyTab",
            "keyTab",
            "principal",
            "serviceName",
            "storeKey",
            "useTicketCache",
            "renewTGT",
            "renewTicket",
            "doNotPrompt",
            "refreshKrb5Config",
            "isInitiator",
            "client",
            "debug");

    /** Throws {@link IllegalArgumentException} with a message that quotes nothing of the text. */
    public static KeytabEntry parse(String text) {
        Map<String, String> options = JaasEntry.parse(text)
                .filter(entry -> entry.module().equals(MODULE))
                .map(JaasEntry::options)
                .orElse(Map.of());
        KeytabEntry entry = new KeytabEntry(
                options.getOrDefault("principal", ""),
                options.getOrDefault("keyTab", ""),
                options.getOrDefault("serviceName", ""));
        if (!Boolean.parseBoolean(options.get("useKeyTab")) || entry.principal.isBlank() || entry.keytab.isBlank()) {
            throw new IllegalArgumentException(
                    "must be " + MODULE
                            + " required useKeyTab=true keyTab=\"FILE\" principal=\"NAME@REALM\"; with the quotes and the semicolon");
        }
        if (!OPTIONS.containsAll(options.keySet())) {
            throw new IllegalArgumentException("must have only the options " + String.join(", ", OPTIONS));
        }
        return entry;
    }
}
