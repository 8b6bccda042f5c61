// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.ScramMechanism.SCRAM_MECHANISM_SHA_256;

import com.google.protobuf.ByteString;
import io.tidemark.security.QuotaEntity;
import io.tidemark.security.ScramVerifiers;
import io.tidemark.v1.Acl;
import io.tidemark.v1.Quota;
import io.tidemark.v1.UserRecord;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.stream.Collectors;

/**
 * The keys of {@code MirrorLink#getCarriedList}, which tells the copies of a link from what the target has of its own. They are
 * digests of names, never of a secret.
 */
public final class Carried {
    /** With the rest of a link, they must fit into one metadata entry. */
    static final int KEYS_MAX = 20_000;

    private static final int KEY_BYTES = 12;

    private Carried() {}

    static ByteString key(String user) {
        return digest("user", user);
    }

    static ByteString passwordKey(String user) {
        return digest("password", user);
    }

    static ByteString key(QuotaEntity entity) {
        return digest(
                "quota",
                entity.user() == null ? "" : "=" + entity.user(),
                entity.clientId() == null ? "" : "=" + entity.clientId());
    }

    static ByteString key(Acl acl) {
        String kind = acl.getResourceTypeValue() + "," + acl.getPatternTypeValue() + "," + acl.getOperationValue() + ","
                + acl.getPermissionTypeValue();
        return digest("acl", kind, acl.getResourceName(), acl.getPrincipal(), acl.getHost());
    }

    /** Identifies one password of a user by its salts, which a login reveals to anyone. */
    static ByteString version(UserRecord user) {
        return digest(
                "salts",
                user.getName(),
                user.getVerifiersList().stream()
                        .map(verifier ->
                                HexFormat.of().formatHex(verifier.getSalt().toByteArray()))
                        .sorted()
                        .collect(Collectors.joining(",")));
    }

    static ByteString version(Quota quota) {
        return digest("limits", HexFormat.of().formatHex(quota.toByteArray()));
    }

    /** No valid name has a control character. */
    private static ByteString digest(String... parts) {
        byte[] text = String.join("\n", parts).getBytes(StandardCharsets.UTF_8);
        return ByteString.copyFrom(ScramVerifiers.hash(SCRAM_MECHANISM_SHA_256, text), 0, KEY_BYTES);
    }
}
