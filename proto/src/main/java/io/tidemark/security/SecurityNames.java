// SPDX-License-Identifier: Apache-2.0
package io.tidemark.security;

import org.jspecify.annotations.Nullable;

/** Validates the names in users, ACLs and quotas. Every voter applies these rules, so a change needs a feature level. */
public final class SecurityNames {
    /** The start of every principal that an ACL can name. */
    public static final String USER_PREFIX = "User:";

    private static final int MAX_CHARS = 255;

    private SecurityNames() {}

    /** Why the name is invalid; null if it is valid. {@code what} is the subject of the message. */
    public static @Nullable String problem(String what, String name) {
        return name.isEmpty() || name.length() > MAX_CHARS || name.chars().anyMatch(Character::isISOControl)
                ? what + " must have 1 to " + MAX_CHARS + " characters and no control character"
                : null;
    }

    /** Why a user with a password cannot have this name; null if it can. */
    public static @Nullable String passwordUserProblem(String name) {
        if (name.equals("ANONYMOUS") || name.equals(Acls.WILDCARD)) {
            return "the user name " + name + " is reserved";
        }
        // HTTP Basic authentication ends the name at the first colon.
        return name.contains(":")
                ? "a user name must not contain ':'; leave out \"User:\""
                : problem("a user name", name);
    }

    /** Why the text is not {@code User:NAME}; null if it is. */
    public static @Nullable String principalProblem(String principal) {
        return principal.startsWith(USER_PREFIX)
                ? problem("a user name", principal.substring(USER_PREFIX.length()))
                : "a principal must have the form User:NAME";
    }
}
