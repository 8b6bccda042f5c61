// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Syntax that several mechanisms share. Throws {@link LoginException}. */
final class SaslMessages {
    private SaslMessages() {}

    static String unescape(String saslName) {
        return saslName.replace("=2C", ",").replace("=3D", "=");
    }

    static void checkAuthorizationId(@Nullable String requested, String user) {
        if (requested != null && !requested.isEmpty() && !requested.equals(user)) {
            throw LoginException.refused("the SASL authorization id must be empty or equal to the user name");
        }
    }

    static byte[] decodeBase64(String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException malformed) {
            throw LoginException.refused("the credential is not valid Base64");
        }
    }
}
