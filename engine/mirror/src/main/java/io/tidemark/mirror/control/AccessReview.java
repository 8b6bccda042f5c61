// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.AclPatternType.ACL_PATTERN_TYPE_LITERAL;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_GROUP;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.mirror.source.InspectedSource;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.sync.AccessSync;
import io.tidemark.mirror.sync.AclSync;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.LinkFilter;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.SharedAccess;
import io.tidemark.mirror.sync.UnmirroredAccess;
import io.tidemark.mirror.sync.WithheldAccess;
import io.tidemark.v1.Acl;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.ReverseMirrorRequest;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares the old source's users, quotas and ACLs with this cluster's once more, before the link is reversed. Calls block. */
final class AccessReview {
    private final TargetCluster target;
    private final MirrorSource source;
    private final MirrorLink link;
    private final ClusterImage image;
    private final LinkFilter filter;

    /** The local names of the promoted topics, by their names on the old source. */
    private final Map<String, String> topics = new TreeMap<>();

    private final Map<String, Boolean> mirroredGroups = new HashMap<>();
    private @Nullable Set<String> listedGroups;

    AccessReview(TargetCluster target, MirrorSource source, MirrorLink link) {
        this.target = target;
        this.source = source;
        this.link = link;
        this.image = target.image();
        this.filter = new LinkFilter(link);
        Links.topicsOf(image, link).stream()
                .map(topic -> topic.status().getOrigins(0).getTopic())
                .filter(filter::selectsTopic)
                .forEach(name -> topics.put(name, filter.localName(name)));
    }

    /** Adds the findings to the request. Throws {@link LinkException} if the old source cannot be read. */
    ReverseMirrorRequest addTo(ReverseMirrorRequest request) {
        if (!link.getSpec().getSyncAcls() && !hasCopiedUsers()) {
            return request;
        }
        try {
            if (source instanceof InspectedSource inspected) {
                inspected.catchUp();
            }
            WithheldAccess withheld = new WithheldAccess(image, link);
            ReverseMirrorRequest.Builder complete = request.toBuilder();
            compare(withheld).addTo(complete.getLinkBuilder(), withheld);
            return complete.build();
        } catch (SourceException failure) {
            throw new LinkException("the reversed link could undo revocations, because the old source's users and ACLs"
                    + " cannot be compared with this cluster's: " + failure.getMessage());
        }
    }

    private boolean hasCopiedUsers() {
        return AccessSync.isEnabled(link.getSpec().getAccess())
                && (link.getCarriedCount() + link.getWithheldAccessCount() > 0 || link.hasSharedAccess());
    }

    private UnmirroredAccess compare(WithheldAccess withheld) {
        UnmirroredAccess found = new UnmirroredAccess(image, link);
        Collection<Acl> local = image.rows(SecurityTables.ACLS).values();
        List<Acl> acls = AclFollower.read(source, link, withheld);
        Set<String> groups = groupsWithAcls(Stream.concat(local.stream(), acls.stream()));
        AclSync sync = new AclSync(acls, local);
        Predicate<Acl> isMirrored = AclFollower.isMirrored(link, new HashSet<>(topics.values()), groups);
        AccessSync users =
                hasCopiedUsers() ? new AccessFollower(target, source).compare(link, acls, isMirrored, withheld) : null;
        found.addShared(new SharedAccess(image, link, acls, users, isMirrored), topics);
        if (users != null) {
            users.addTo(sync);
            found.addUsers(users);
        }
        if (!link.getSpec().getSyncAcls()) {
            found.addAcls(sync, group -> false);
            return found;
        }
        topics.forEach((name, localName) -> sync.follow(ACL_RESOURCE_TYPE_TOPIC, name, localName, false));
        groups.forEach(group -> sync.follow(ACL_RESOURCE_TYPE_GROUP, group, group, false));
        found.addAcls(sync, group -> mirroredGroups.computeIfAbsent(group, this::hasMirroredOffsets));
        AclSync reversed = new AclSync(found.undisputedAcls(), acls);
        topics.forEach((name, localName) -> reversed.follow(ACL_RESOURCE_TYPE_TOPIC, localName, name, false));
        found.addGrants(reversed);
        return found;
    }

    private Set<String> groupsWithAcls(Stream<Acl> acls) {
        return acls.filter(acl -> acl.getResourceType() == ACL_RESOURCE_TYPE_GROUP
                        && acl.getPatternType() == ACL_PATTERN_TYPE_LITERAL)
                .map(Acl::getResourceName)
                .filter(group -> !link.getSpec().getSkipGroups() && filter.selectsGroup(group))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean hasMirroredOffsets(String group) {
        if (listedGroups == null) {
            listedGroups = new HashSet<>(source.groups());
        }
        return listedGroups.contains(group)
                && source.groupOffsets(group).stream().anyMatch(offset -> topics.containsKey(offset.topic()));
    }
}
