// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.AclOperation.ACL_OPERATION_ALL;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_GROUP;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.security.Acls;
import io.tidemark.security.QuotaEntity;
import io.tidemark.v1.Acl;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorSharedAccess;
import io.tidemark.v1.Quota;
import io.tidemark.v1.UserRecord;
import io.tidemark.wire.Administrators;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The source's users, quotas and ACLs of which this cluster has its own. A link never removes those here, but a reversed link would
 * copy them back. The link therefore remembers what its source has had, to tell a revocation from what only this cluster ever had.
 */
public final class SharedAccess {
    /** With the carried keys and the state at the promotion, it must fit into one metadata entry. */
    private static final int BYTES_MAX = 48 << 10;

    private final MirrorLink link;
    private final MirrorSharedAccess before;
    private final List<Acl> sourceAcls;
    private final @Nullable AccessSync users;
    private final NameFilter filter;
    private final AclScope inward;
    private final Set<ByteString> carried;
    private final Map<String, List<Acl>> ownAcls;

    /**
     * Takes one comparison with the source.
     *
     * @param users null if the link copies nothing of users
     * @param isMirrored whether a local ACL follows the source, as one of a mirrored topic or group
     */
    public SharedAccess(
            ClusterImage image,
            MirrorLink link,
            List<Acl> sourceAcls,
            @Nullable AccessSync users,
            Predicate<Acl> isMirrored) {
        this.link = link;
        this.before = link.getSharedAccess();
        this.sourceAcls = sourceAcls;
        this.users = users;
        this.filter = new NameFilter(link.getSpec().getAccess().getUsersList());
        this.inward = AclScope.renaming(link);
        this.carried = users == null ? new HashSet<>() : users.after();
        this.ownAcls = byUser(image.rows(SecurityTables.ACLS).values().stream()
                .filter(acl -> returnsWithUser(acl) || returnsAsLiteral(acl))
                .filter(acl -> !isMirrored.test(acl) && !carried.contains(Carried.key(acl))));
    }

    private boolean returnsWithUser(Acl acl) {
        String user = Administrators.userOf(acl);
        return link.getSpec().getAccess().getAcls() && (user.equals(Acls.WILDCARD) || filter.selects(user));
    }

    private boolean returnsAsLiteral(Acl acl) {
        return link.getSpec().getSyncAcls()
                && AclScope.isPattern(acl)
                && (acl.getResourceType() == ACL_RESOURCE_TYPE_TOPIC
                        || (acl.getResourceType() == ACL_RESOURCE_TYPE_GROUP
                                && !link.getSpec().getSkipGroups()));
    }

    /** What the link stores. An entry stays for as long as this cluster has its own counterpart. */
    public MirrorSharedAccess next() {
        Set<ByteString> known = sourceKeys();
        known.addAll(before.getKeysList());
        return limited(
                Stream.concat(before.getAclsList().stream(), sourceAcls.stream())
                        .filter(acl -> counterparts(acl).findAny().isPresent())
                        .toList(),
                Stream.concat(ownUsers().map(SharedAccess::key), ownQuotas().map(SharedAccess::key))
                        .filter(known::contains)
                        .toList(),
                before.getIncomplete());
    }

    static MirrorSharedAccess limited(Collection<Acl> acls, List<ByteString> keys, boolean isIncomplete) {
        MirrorSharedAccess.Builder stored = MirrorSharedAccess.newBuilder();
        long bytes = 0;
        for (ByteString key : keys) {
            bytes += 1 + CodedOutputStream.computeBytesSizeNoTag(key);
            if (bytes <= BYTES_MAX) {
                stored.addKeys(key);
            }
        }
        for (Acl acl : new LinkedHashSet<>(acls)) {
            bytes += 1 + CodedOutputStream.computeMessageSizeNoTag(acl);
            if (bytes <= BYTES_MAX) {
                stored.addAcls(acl);
            }
        }
        return stored.setIncomplete(isIncomplete || bytes > BYTES_MAX).build();
    }

    /** Whether the source may never have had what is reported as revoked. */
    boolean isIncomplete() {
        return before.getIncomplete();
    }

    /** This cluster's own users that the source has deleted. */
    List<UserRecord> deletedUsers() {
        Predicate<ByteString> isRemoved = isRemoved();
        return ownUsers().filter(user -> isRemoved.test(key(user))).toList();
    }

    /** This cluster's own quotas for which the source has removed its own. */
    List<Quota> removedQuotas() {
        Predicate<ByteString> isRemoved = isRemoved();
        return ownQuotas().filter(quota -> isRemoved.test(key(quota))).toList();
    }

    private Predicate<ByteString> isRemoved() {
        Set<ByteString> had = new HashSet<>(before.getKeysList());
        Set<ByteString> has = sourceKeys();
        return key -> (isIncomplete() || had.contains(key)) && !has.contains(key);
    }

    /**
     * This cluster's own ACLs with which the reversed link would bring back one that the source has removed.
     *
     * @param topics the local names of the mirrored topics, by their names on the source
     */
    List<Acl> revokedAcls(Map<String, String> topics) {
        List<Acl> own = ownAcls.values().stream().flatMap(List::stream).toList();
        AclSync reversed = new AclSync(own, sourceAcls);
        topics.forEach((name, localName) -> reversed.follow(ACL_RESOURCE_TYPE_TOPIC, localName, name, true));
        Map<String, List<Acl>> literals = byUser(reversed.steps().stream().flatMap(step -> step.acls().stream()));
        Map<String, List<Acl>> source = byUser(sourceAcls.stream());
        AclScope outward = AclScope.renaming(AclScope.opposite(link));
        return Stream.concat(
                        before.getAclsList().stream(),
                        isIncomplete() ? own.stream().flatMap(acl -> outward.localize(acl).stream()) : Stream.empty())
                .filter(had -> applyingTo(had, source).noneMatch(has -> covers(has, had)))
                .flatMap(gone -> counterparts(gone)
                        .filter(acl -> returnsWithUser(acl)
                                || acl.getResourceType() != ACL_RESOURCE_TYPE_TOPIC
                                || applyingTo(acl, literals)
                                        .filter(literal -> overlap(literal, gone))
                                        .flatMap(literal -> inward.localize(literal).stream())
                                        .anyMatch(literal -> covers(acl, literal))))
                .distinct()
                .sorted(Comparator.comparing(Acls::describe))
                .toList();
    }

    private Stream<Acl> counterparts(Acl ofSource) {
        return inward.localize(ofSource).stream()
                .flatMap(copy -> applyingTo(copy, ownAcls).filter(own -> overlap(own, copy)));
    }

    private static Map<String, List<Acl>> byUser(Stream<Acl> acls) {
        return acls.collect(Collectors.groupingBy(Administrators::userOf));
    }

    private static Stream<Acl> applyingTo(Acl acl, Map<String, List<Acl>> byUser) {
        return Stream.of(Administrators.userOf(acl), Acls.WILDCARD)
                .distinct()
                .flatMap(user -> byUser.getOrDefault(user, List.of()).stream());
    }

    /** Whether two ACLs decide some request of a user in the same way. */
    private static boolean overlap(Acl one, Acl other) {
        return one.getPermissionType() == other.getPermissionType()
                && (coversOperation(one, other) || coversOperation(other, one))
                && (coversHost(one, other) || coversHost(other, one))
                && AclScope.overlap(one, other);
    }

    private static boolean covers(Acl wide, Acl narrow) {
        return overlap(wide, narrow)
                && coversOperation(wide, narrow)
                && coversHost(wide, narrow)
                && AclScope.covers(wide, narrow)
                && (AclScope.isPattern(wide) || !AclScope.isPattern(narrow));
    }

    private static boolean coversOperation(Acl wide, Acl narrow) {
        return wide.getOperation() == ACL_OPERATION_ALL || wide.getOperation() == narrow.getOperation();
    }

    private static boolean coversHost(Acl wide, Acl narrow) {
        return wide.getHost().equals(Acls.WILDCARD) || wide.getHost().equals(narrow.getHost());
    }

    private Stream<UserRecord> ownUsers() {
        return users == null ? Stream.empty() : users.selectedLocalUsers().filter(user -> !carried.contains(key(user)));
    }

    private Stream<Quota> ownQuotas() {
        return users == null
                ? Stream.empty()
                : users.selectedLocalQuotas().filter(quota -> !carried.contains(key(quota)));
    }

    private Set<ByteString> sourceKeys() {
        Set<ByteString> keys = new HashSet<>();
        if (users != null) {
            Objects.requireNonNullElse(users.source().users(), List.<UserRecord>of())
                    .forEach(user -> keys.add(key(user)));
            users.source().quotas().forEach(quota -> keys.add(key(quota)));
        }
        return keys;
    }

    private static ByteString key(UserRecord user) {
        return Carried.passwordKey(user.getName());
    }

    private static ByteString key(Quota quota) {
        return Carried.key(QuotaEntity.of(quota));
    }
}
