// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli;

import java.security.Security;
import java.util.Locale;

/** JVM-wide settings of every {@code tidemark} process. The libraries leave these to the application that embeds them. */
final class ProcessDefaults {
    private static final String DNS_TTL = "networkaddress.cache.ttl";
    private static final String DNS_NEGATIVE_TTL = "networkaddress.cache.negative.ttl";
    private static final String DNS_STALE_TTL = "networkaddress.cache.stale.ttl";

    private ProcessDefaults() {}

    /** Must run before the first name lookup, when the JVM reads its cache policy. */
    static void apply() {
        // Tidemark always names a locale, but some of its dependencies use the default.
        Locale.setDefault(Locale.ROOT);

        // A restarted peer may have a new IP address, and both gRPC and the JVM cache lookups for 30 seconds.
        // gRPC reads the system property; the JVM reads the security properties.
        String seconds = System.getProperty(DNS_TTL, "1");
        System.setProperty(DNS_TTL, seconds);
        Security.setProperty(DNS_TTL, seconds);
        Security.setProperty(DNS_NEGATIVE_TTL, System.getProperty(DNS_NEGATIVE_TTL, "1"));
        // For names other than those of peers: while the name server fails, Java 21 and newer use the last known
        // address.
        Security.setProperty(DNS_STALE_TTL, System.getProperty(DNS_STALE_TTL, "604800"));
    }
}
