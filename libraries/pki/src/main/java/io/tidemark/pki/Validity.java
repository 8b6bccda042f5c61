// SPDX-License-Identifier: Apache-2.0
package io.tidemark.pki;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The period in which a certificate is valid, in whole seconds as X.509 stores it.
 *
 * @param from the first valid instant
 * @param to the last valid instant
 */
public record Validity(Instant from, Instant to) {
    /** Default lifetime of a node or user certificate. */
    public static final int DEFAULT_DAYS = 365;
    /** Default lifetime of a certificate authority. */
    public static final int DEFAULT_CA_DAYS = 3650;

    private static final int MAX_DAYS = 36_500;
    private static final Duration CLOCK_SKEW = Duration.ofHours(1);

    /** Rejects a period that ends before it starts. */
    public Validity {
        from = from.truncatedTo(ChronoUnit.SECONDS);
        to = to.truncatedTo(ChronoUnit.SECONDS);
        if (to.isBefore(from)) {
            throw new IllegalArgumentException("the validity ends at " + to + ", before it starts at " + from);
        }
    }

    /** Valid for 1 to 36,500 days from now. It starts an hour ago, so that a peer whose clock is behind accepts it. */
    public static Validity days(int days) {
        if (days < 1 || days > MAX_DAYS) {
            throw new IllegalArgumentException(
                    "a certificate can be valid for 1 to " + MAX_DAYS + " days, not " + days);
        }
        Instant now = Instant.now();
        return new Validity(now.minus(CLOCK_SKEW), now.plus(Duration.ofDays(days)));
    }

    /** A period that ended a day ago, for tests of how a peer rejects it. */
    public static Validity expired() {
        Instant now = Instant.now();
        return new Validity(now.minus(Duration.ofDays(2)), now.minus(Duration.ofDays(1)));
    }
}
