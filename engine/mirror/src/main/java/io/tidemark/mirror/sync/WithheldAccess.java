// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.security.Acls;
import io.tidemark.security.QuotaEntity;
import io.tidemark.v1.Acl;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.v1.Quota;
import io.tidemark.v1.UserRecord;
import io.tidemark.wire.Administrators;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Shows a reversed link its source as if that had the changes which {@link UnmirroredAccess} found here. Each ends once the clusters
 * agree, or the source changes that password, quota or ACL again. It serves one comparison.
 */
public final class WithheldAccess {
    private static final int PROBLEMS_MAX = 20;

    private final ClusterImage image;
    private final MirrorLink link;
    private final Set<ByteString> withheld;
    private final Map<ByteString, String> open = new LinkedHashMap<>();
    private final Set<ByteString> carried = new LinkedHashSet<>();
    private final Set<Acl> revoked = new LinkedHashSet<>();

    public WithheldAccess(ClusterImage image, MirrorLink link) {
        this.image = image;
        this.link = link;
        this.withheld = new HashSet<>(link.getWithheldAccessList());
    }

    /** The source's users, with the local password or none in place of a withheld one. */
    public List<UserRecord> users(List<UserRecord> source) {
        if (withheld.isEmpty()) {
            return source;
        }
        List<UserRecord> users = new ArrayList<>();
        for (UserRecord user : source) {
            UserRecord local = SecurityTables.user(image, user.getName());
            if (withheld.contains(Carried.version(user)) && !user.equals(local)) {
                open.put(Carried.version(user), UnmirroredAccess.describe(user, local == null));
                carried.addAll(List.of(Carried.key(user.getName()), Carried.passwordKey(user.getName())));
                Stream.ofNullable(local).forEach(users::add);
            } else {
                users.add(user);
            }
        }
        return users;
    }

    /** The source's quotas, with the local one or none in place of a withheld one. */
    public List<Quota> quotas(List<Quota> source) {
        if (withheld.isEmpty()) {
            return source;
        }
        Map<QuotaEntity, Quota> own = PromotedAccess.quotas(image);
        List<Quota> quotas = new ArrayList<>();
        for (Quota quota : source) {
            if (withheld.contains(Carried.version(quota)) && !own.containsValue(quota)) {
                QuotaEntity entity = QuotaEntity.of(quota);
                open.put(Carried.version(quota), UnmirroredAccess.describe(quota));
                carried.add(Carried.key(entity));
                Stream.ofNullable(entity.user()).map(Carried::key).forEach(carried::add);
                Stream.ofNullable(own.get(entity)).forEach(quotas::add);
            } else {
                quotas.add(quota);
            }
        }
        return quotas;
    }

    /** The source's ACLs, without those that were revoked here, and with the denials that were added here. */
    public List<Acl> acls(List<Acl> source) {
        if (withheld.isEmpty()) {
            return source;
        }
        Set<Acl> local = new LinkedHashSet<>(image.rows(SecurityTables.ACLS).values());
        Set<Acl> acls = new LinkedHashSet<>(source);
        AclScope inward = AclScope.renaming(link);
        for (Acl acl : source) {
            if (withheld.contains(Carried.key(acl)) && !local.containsAll(inward.localize(acl))) {
                open.put(Carried.key(acl), "revoked " + Acls.describe(acl));
                carried.addAll(List.of(Carried.key(acl), Carried.key(Administrators.userOf(acl))));
                acls.remove(acl);
                revoked.addAll(inward.localize(acl));
            }
        }
        AclScope outward = AclScope.renaming(AclScope.opposite(link));
        impliedLiterals(local).forEach(literal -> acls.addAll(outward.localize(literal)));
        for (Acl denial : local) {
            for (Acl acl : AclScope.grants(denial) ? List.<Acl>of() : outward.localize(denial)) {
                if (withheld.contains(Carried.key(acl)) && acls.add(acl)) {
                    open.put(Carried.key(acl), "added " + Acls.describe(denial));
                }
            }
        }
        return List.copyOf(acls);
    }

    /** The local literal ACLs that the link keeps because of a withheld pattern. They were not revoked with it. */
    private Stream<Acl> impliedLiterals(Set<Acl> local) {
        Map<Acl, List<Acl>> patterns = revoked.stream()
                .filter(acl -> link.getSpec().getSyncAcls() && AclScope.isPattern(acl))
                .collect(Collectors.groupingBy(WithheldAccess::withoutName));
        return local.stream()
                .filter(acl -> !AclScope.isPattern(acl)
                        && patterns.getOrDefault(withoutName(acl), List.of()).stream()
                                .anyMatch(pattern -> AclScope.covers(pattern, acl)));
    }

    private static Acl withoutName(Acl acl) {
        return acl.toBuilder().clearResourceName().clearPatternType().build();
    }

    /** The local form of the source's ACLs that are withheld. */
    Set<Acl> revokedAcls() {
        return revoked;
    }

    /** The keys that are still withheld, once everything that the link copies has been passed through. */
    public Set<ByteString> remaining() {
        return open.keySet();
    }

    /** The keys with which a further reversal carries these changes to the source. */
    Set<ByteString> carriedKeys() {
        return carried;
    }

    /** They make the link unhealthy, because the active cluster lacks the changes. A switchover brings them there. */
    public List<MirrorProblem> problems() {
        List<String> changes =
                new ArrayList<>(open.values().stream().limit(PROBLEMS_MAX).toList());
        if (open.size() > PROBLEMS_MAX) {
            changes.add("made " + (open.size() - PROBLEMS_MAX) + " more changes");
        }
        return changes.stream()
                .map(change -> Links.problem(
                        MirrorProblemKind.MIRROR_PROBLEM_KIND_ACLS,
                        AccessSync.SUBJECT,
                        "this cluster " + change
                                + " before the link was reversed; repeat that on the source, or undo it"
                                + " with `tidemark mirror alter "
                                + link.getSpec().getName() + " --overwrite-access`"))
                .toList();
    }
}
