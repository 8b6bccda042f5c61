// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.AclPatternType.ACL_PATTERN_TYPE_LITERAL;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_GROUP;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.security.Acls;
import io.tidemark.security.QuotaEntity;
import io.tidemark.v1.Acl;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.Quota;
import io.tidemark.v1.UserRecord;
import io.tidemark.warning.MirrorWarnings;
import io.tidemark.warning.Names;
import io.tidemark.warning.UncodedMessages;
import io.tidemark.warning.WarningCode;
import io.tidemark.wire.Administrators;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The changes of users, quotas and ACLs that an old source made after its link last copied them, and that the reversed link would
 * undo. They are what the link would change here now, except for what this cluster has changed since its promotion.
 */
public final class UnmirroredAccess {
    private static final int LISTED_MAX = 100;

    private final ClusterImage image;
    private final MirrorLink link;
    private final Set<ByteString> carried;
    private final Set<ByteString> promoted;
    private final Map<ByteString, String> changes = new LinkedHashMap<>();

    /** The differences that this cluster may have caused itself. The reversed link overwrites them. */
    private final Set<ByteString> doubtful = new HashSet<>();

    private final Set<String> affectedUsers = new HashSet<>();
    private final List<String> additions = new ArrayList<>();

    /** For a link that has been promoted in the image's cluster. */
    public UnmirroredAccess(ClusterImage image, MirrorLink link) {
        this.image = image;
        this.link = link;
        this.carried = new HashSet<>(link.getCarriedList());
        this.promoted = new HashSet<>(link.getPromotedAccess().getDigestsList());
    }

    /**
     * Takes what the old source has removed, and this cluster still has as its own. Call it first.
     *
     * @param topics the local names of the mirrored topics, by their names on the old source
     */
    public void addShared(SharedAccess shared, Map<String, String> topics) {
        String doubt = shared.isIncomplete() ? "may have " : "";
        for (UserRecord user : shared.deletedUsers()) {
            put(Carried.version(user), doubt + describe(user, true), true);
            affectedUsers.add(user.getName());
        }
        shared.removedQuotas().forEach(quota -> put(Carried.version(quota), doubt + describe(quota), true));
        for (Acl acl : shared.revokedAcls(topics)) {
            put(Carried.key(acl), doubt + "revoked all or part of " + Acls.describe(acl), true);
        }
    }

    /** Takes the comparison of users and quotas. A deletion outweighs a new password here. */
    public void addUsers(AccessSync sync) {
        for (UserRecord wanted : sync.changedUsers()) {
            UserRecord local = SecurityTables.user(image, wanted.getName());
            boolean isDeleted = wanted.getVerifiersCount() == 0;
            if (local != null && (isDeleted || mayBeUnchanged(Carried.version(local)))) {
                put(Carried.version(local), describe(local, isDeleted), isDeleted);
                affectedUsers.add(local.getName());
            }
        }
        sync.replacedQuotas().stream()
                .filter(quota -> mayBeUnchanged(Carried.version(quota)))
                .forEach(quota -> put(Carried.version(quota), describe(quota), false));
        sync.localOnlyUsers().stream()
                .filter(user -> !affectedUsers.contains(user))
                .forEach(user -> additions.add("user " + user));
    }

    /**
     * Takes the comparison of ACLs, after that of users.
     *
     * @param isMirroredGroup whether the old source still has offsets of a group in the link's topics. The group of an application
     *     that has lost other access there counts too, because it may have been deleted with it.
     */
    public void addAcls(AclSync sync, Predicate<String> isMirroredGroup) {
        List<Acl> ofGroups = new ArrayList<>();
        for (AclSync.Step step : sync.steps()) {
            for (Acl acl : step.acls()) {
                if (!isUnmirrored(acl, step.adds())) {
                    continue;
                }
                if (acl.getResourceType() == ACL_RESOURCE_TYPE_GROUP && !carried.contains(Carried.key(acl))) {
                    ofGroups.add(acl);
                } else {
                    add(acl);
                }
            }
        }
        ofGroups.stream()
                .filter(acl -> affectedUsers.contains(Administrators.userOf(acl))
                        || isMirroredGroup.test(acl.getResourceName()))
                .toList()
                .forEach(this::add);
    }

    /** A reversed link removes an ACL that it has never carried only if that is a literal one of a mirrored topic or group. */
    private boolean isUnmirrored(Acl acl, boolean isOnlyOnSource) {
        ByteString key = Carried.key(acl);
        if (!isOnlyOnSource) {
            return carried.contains(key) || mayBeUnchanged(key);
        }
        return link.getSpec().getSyncAcls()
                && !AclScope.grants(acl)
                && acl.getPatternType() == ACL_PATTERN_TYPE_LITERAL
                && !carried.contains(key)
                && !promoted.contains(key);
    }

    private void add(Acl acl) {
        boolean isLocal = image.rows(SecurityTables.ACLS).containsKey(new SecurityTables.AclKey(acl));
        ByteString key = Carried.key(acl);
        put(key, (isLocal ? "revoked " : "added ") + Acls.describe(acl), carried.contains(key));
        affectedUsers.add(Administrators.userOf(acl));
    }

    /** {@code isCertain} if only the old source can have made the change, whatever this cluster had at its promotion. */
    private void put(ByteString key, String change, boolean isCertain) {
        boolean isKnown = isCertain || link.hasPromotedAccess();
        if (changes.putIfAbsent(key, (isKnown ? "" : "may have ") + change) == null && !isKnown) {
            doubtful.add(key);
        }
    }

    private boolean mayBeUnchanged(ByteString version) {
        return !link.hasPromotedAccess() || promoted.contains(version);
    }

    /** This cluster's ACLs that the old source has not revoked. */
    public List<Acl> undisputedAcls() {
        return image.rows(SecurityTables.ACLS).values().stream()
                .filter(acl -> !changes.containsKey(Carried.key(acl)))
                .toList();
    }

    /** Takes the comparison of those with the old source's. They may be this cluster's own, so they are only named. */
    public void addGrants(AclSync reversed) {
        reversed.steps().stream()
                .filter(AclSync.Step::adds)
                .flatMap(step -> step.acls().stream())
                .filter(AclScope::grants)
                .forEach(acl -> additions.add(Acls.describe(acl)));
    }

    /** Lists the changes in the reversed link, and makes it withhold them if it can. */
    public void addTo(MirrorLink.Builder reversed, WithheldAccess earlier) {
        earlier.carriedKeys().stream().filter(key -> !carried.contains(key)).forEach(reversed::addCarried);
        if (!earlier.revokedAcls().isEmpty()) {
            reversed.setSharedAccess(SharedAccess.limited(earlier.revokedAcls(), List.of(), false));
        }
        if (!additions.isEmpty()) {
            MirrorWarnings.addOfReversal(
                    reversed,
                    WarningCode.ACCESS_COPIED_BACK.of(
                            "Only this cluster has these, and the reversed link copies them to the old source: "
                                    + Names.brief(additions) + "."));
        }
        if (changes.isEmpty()) {
            return;
        }
        changes.values().stream()
                .limit(LISTED_MAX)
                .forEach(change -> MirrorWarnings.addOfReversal(
                        reversed,
                        WarningCode.ACCESS_DIFFERS.of(
                                UncodedMessages.ACCESS_DIFFERS + "the old source " + change + ".")));
        if (changes.size() > LISTED_MAX) {
            MirrorWarnings.addOfReversal(
                    reversed,
                    WarningCode.ACCESS_DIFFERS.of(
                            UncodedMessages.ACCESS_DIFFERS + "there are " + (changes.size() - LISTED_MAX) + " more."));
        }
        changes.keySet().stream().filter(key -> !doubtful.contains(key)).forEach(reversed::addWithheldAccess);
        if (doubtful.isEmpty()) {
            MirrorWarnings.addOfReversal(
                    reversed,
                    WarningCode.ACCESS_WITHHELD.of(
                            "These changes never reached this cluster, so repeat them here. The reversed link does"
                                    + " not undo them, unless you run `tidemark mirror alter "
                                    + link.getSpec().getName() + " --overwrite-access` on the old source."));
        } else {
            MirrorWarnings.addOfReversal(
                    reversed,
                    WarningCode.ACCESS_OVERWRITTEN.of(
                            "The reversed link overwrites the uncertain ones on the old source, so repeat here any change that was made there."));
        }
    }

    static String describe(UserRecord user, boolean isDeleted) {
        return (isDeleted ? "deleted user " : "changed the password of ") + user.getName();
    }

    static String describe(Quota quota) {
        return "changed the quota of " + QuotaEntity.of(quota);
    }
}
