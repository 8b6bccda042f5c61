// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.tidemark.security.ScramVerifiers;
import io.tidemark.v1.ScramMechanism;
import io.tidemark.v1.ScramVerifier;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The verifier that one login is checked against. An unknown user gets a decoy, so that neither the exchange nor its duration
 * reveals which users exist.
 */
record Password(Users users, String user, List<ScramMechanism> mechanisms, ScramVerifier verifier, boolean known) {
    /** The user's verifier that was set last, among those of these mechanisms. */
    static Password find(Users users, String user, List<ScramMechanism> mechanisms) {
        if (!users.isReady()) {
            throw LoginException.busy("the node is still loading the cluster's users");
        }
        ScramVerifier decoy = decoy(users, user, mechanisms.get(0));
        ScramVerifier verifier = newest(users, user, mechanisms);
        return new Password(users, user, mechanisms, verifier == null ? decoy : verifier, verifier != null);
    }

    private static @Nullable ScramVerifier newest(Users users, String user, List<ScramMechanism> mechanisms) {
        for (ScramMechanism mechanism : mechanisms.size() == 1 ? mechanisms : users.newestFirst(user)) {
            ScramVerifier verifier = users.verifier(user, mechanism);
            if (verifier != null) {
                return verifier;
            }
        }
        return null;
    }

    private static ScramVerifier decoy(Users users, String user, ScramMechanism mechanism) {
        ByteString salt = ByteString.copyFrom(
                ScramVerifiers.hmac(mechanism, users.decoyKey(), ("decoy " + user).getBytes(UTF_8)),
                0,
                ScramVerifiers.SALT_BYTES);
        ByteString key = ByteString.copyFrom(new byte[ScramVerifiers.hashBytes(mechanism)]);
        return ScramVerifier.newBuilder()
                .setMechanism(mechanism)
                .setIterations(ScramVerifiers.ITERATIONS_MIN)
                .setSalt(salt)
                .setStoredKey(key)
                .setServerKey(key)
                .build();
    }

    /** HMAC pads its key with zeros, so a trailing NUL would give a password a second spelling. */
    boolean matches(String password) {
        return !password.isEmpty() && password.indexOf(0) < 0 && ScramVerifiers.matches(verifier, password);
    }

    /** The session of a caller that has proved the password. It lasts until another verifier would be used. */
    Session session(boolean proved) {
        if (!proved || !known) {
            throw LoginException.refused("wrong user name or password");
        }
        return new Session(Session.user(user), Session.NEVER, () -> verifier.equals(newest(users, user, mechanisms)));
    }
}
