// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.v1.ScramMechanism;
import io.tidemark.v1.ScramVerifier;
import io.tidemark.v1.UserRecord;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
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

    @Override
    public List<ScramMechanism> newestFirst(String user) {
        UserRecord stored = SecurityTables.user(image.get(), user);
        Stream<ScramMechanism> own = stored == null
                ? Stream.empty()
                : stored.getVerifiersList().stream().map(ScramVerifier::getMechanism);
        return Stream.concat(
                        own, Stream.of(ScramMechanism.SCRAM_MECHANISM_SHA_256, ScramMechanism.SCRAM_MECHANISM_SHA_512))
                .distinct()
                .toList();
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
