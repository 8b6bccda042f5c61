// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import com.google.protobuf.ByteString;
import io.tidemark.security.Acls;
import io.tidemark.security.SecurityNames;
import io.tidemark.v1.Acl;
import io.tidemark.v1.MirrorLink;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Traces the ACLs of an old source to the copies that the link carried before it was reversed. A copy that was renamed, narrowed or
 * made for one user has another key than its original, so its revocation would not reach that.
 */
final class OriginalAcls {
    private final AclScope outward;
    private final AclScope back;
    private final Set<ByteString> carried;
    private final Set<Acl> wanted;

    /** {@code wanted} has the local form of the ACLs that the reversed link's source still has. */
    OriginalAcls(MirrorLink reversed, Collection<Acl> local, Set<ByteString> carried, Set<Acl> wanted) {
        this.outward = new AclScope(AclScope.opposite(reversed), List.copyOf(local));
        this.back = new AclScope(reversed, List.of());
        this.carried = carried;
        this.wanted = wanted;
    }

    /** The keys of the copies of a local ACL for one user that were carried, and that the source no longer has. */
    List<ByteString> revokedCopies(Acl original, String user) {
        List<ByteString> keys = new ArrayList<>();
        Acl own = original.toBuilder()
                .setPrincipal(SecurityNames.USER_PREFIX + user)
                .build();
        for (Acl copy : outward.localize(own)) {
            for (Acl returned : back.localize(copy)) {
                // After its first comparison, a reversed link has the keys of the local forms.
                if (!wanted.contains(returned)
                        && (carried.contains(Carried.key(copy)) || carried.contains(Carried.key(returned)))) {
                    keys.add(Carried.key(returned));
                }
            }
        }
        return keys;
    }

    /**
     * The source may take any grant from a user that it controls, as it may delete that user. It must not take one from other users,
     * nor lift a denial beyond the link's names.
     */
    boolean mayRemove(Acl original) {
        return !original.getPrincipal().equals(SecurityNames.USER_PREFIX + Acls.WILDCARD)
                && (AclScope.grants(original)
                        || outward.localize(original).stream()
                                .anyMatch(copy -> back.localize(copy).contains(original)));
    }
}
