// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import io.tidemark.engine.request.Principal;
import io.tidemark.engine.runtime.Clock;
import java.util.function.BooleanSupplier;

/**
 * The result of a login.
 *
 * @param expiresAtMs the wall clock time at which the credential expires, or {@link #NEVER}
 * @param validity false once the credential has expired or was revoked; thread-safe, and cheap enough for every request
 */
public record Session(Principal principal, long expiresAtMs, BooleanSupplier validity) {
    /** The expiry of a credential that has none. */
    public static final long NEVER = Long.MAX_VALUE;

    static final Session ANONYMOUS = new Session(Principal.ANONYMOUS, NEVER, () -> true);

    private static final int NAME_MAX_CHARS = 1_024;

    static Session until(String user, long expiresAtMs, Clock clock) {
        return new Session(user(user), expiresAtMs, () -> clock.wallMs() < expiresAtMs);
    }

    static Principal user(String name) {
        if (name.isBlank()
                || name.length() > NAME_MAX_CHARS
                || name.equals("*")
                || name.equals(Principal.ANONYMOUS.name())
                || name.chars().anyMatch(Character::isISOControl)) {
            throw LoginException.refused("the user name must have 1 to " + NAME_MAX_CHARS
                    + " printable characters and be neither * nor ANONYMOUS");
        }
        return Principal.user(name);
    }

    /** Whether the caller may still act as the principal. */
    public boolean isValid() {
        return validity.getAsBoolean();
    }

    /** Whether the caller presented no credential. */
    public boolean isAnonymous() {
        return principal.equals(Principal.ANONYMOUS);
    }
}
