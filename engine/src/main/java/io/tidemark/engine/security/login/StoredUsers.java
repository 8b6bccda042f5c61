// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.v1.ScramMechanism;
import io.tidemark.v1.ScramVerifier;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The users in a node's metadata image. */
public record StoredUsers(Supplier<ClusterImage> image, BooleanSupplier caughtUp) implements Users {
    @Override
    public boolean isReady() {
        return caughtUp.getAsBoolean();
    }

    @Override
    public @Nullable ScramVerifier verifier(String user, ScramMechanism mechanism) {
        return SecurityTables.verifier(image.get(), user, mechanism);
    }

    /** The first user's key is the same on every node and after a restart. With no user, there is nothing to hide. */
    @Override
    public byte[] decoyKey() {
        return image.get().rows(SecurityTables.USERS).values().stream()
                .flatMap(user -> user.getVerifiersList().stream())
                .findFirst()
                .map(verifier -> verifier.getServerKey().toByteArray())
                .orElse(new byte[1]);
    }
}
