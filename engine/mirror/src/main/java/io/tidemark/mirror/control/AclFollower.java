// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.AclPatternType.ACL_PATTERN_TYPE_LITERAL;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_GROUP;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.command.SecurityCommands;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.mirror.source.InspectedSource;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.sync.AccessSync;
import io.tidemark.mirror.sync.AclSync;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.SharedAccess;
import io.tidemark.mirror.sync.TopicSync;
import io.tidemark.mirror.sync.WithheldAccess;
import io.tidemark.security.Acls;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclResourceType;
import io.tidemark.v1.ChangeAcls;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.v1.MirrorReport;
import io.tidemark.v1.MirrorSharedAccess;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Copies the ACLs of a link's topics and groups, together with the passwords, quotas and ACLs of its users. One thread at a time. */
final class AclFollower {
    private static final int ACLS_PER_COMMAND = 250;

    /** Each new time of the last copy takes a metadata entry. */
    private static final long DATE_MS = 10_000;

    private final TargetCluster target;
    private final MirrorSource source;
    private final AccessFollower access;
    private List<MirrorProblem> omissions = List.of();

    AclFollower(TargetCluster target, MirrorSource source) {
        this.target = target;
        this.source = source;
        this.access = new AccessFollower(target, source);
    }

    /** What the last comparison of users left out. */
    List<MirrorProblem> omissions() {
        return omissions;
    }

    /**
     * Returns whether everything that can be copied is up to date. The link's version may change.
     *
     * @param groups null while the link's groups are not known. The copied ACLs of a group that is not followed would be removed.
     */
    boolean sync(
            MirrorLink link, List<TopicSync.Pair> topics, @Nullable Set<String> groups, MirrorReport.Builder report) {
        boolean copiesAccess = AccessSync.isEnabled(link.getSpec().getAccess());
        if (!copiesAccess) {
            omissions = List.of();
            if (!link.getSpec().getSyncAcls() || groups == null) {
                return true;
            }
        }
        try {
            target.requireAclSync();
            if (link.getPhase() == MirrorPhase.MIRROR_PHASE_DRAINING && source instanceof InspectedSource inspected) {
                // A change that this last comparison missed would be undone by the reversed link.
                inspected.catchUp();
            }
            long readMs = target.broker().clock().wallMs();
            WithheldAccess withheld = new WithheldAccess(target.image(), link);
            List<Acl> acls = read(source, link, withheld);
            Set<String> names = topics.stream().map(pair -> pair.local().name()).collect(Collectors.toSet());
            Predicate<Acl> isMirrored = isMirrored(link, names, groups);
            AccessSync users = copiesAccess ? compareUsers(link, acls, isMirrored, withheld, report) : null;
            AclSync sync =
                    new AclSync(acls, target.image().rows(SecurityTables.ACLS).values());
            if (users != null) {
                users.addTo(sync);
            }
            if (link.getSpec().getSyncAcls() && groups != null) {
                follow(sync, link, topics, groups);
            }
            sync.problems().stream()
                    .limit(LinkCoordinator.PROBLEMS_MAX)
                    .forEach(problem -> report.addProblems(problem(problem)));
            report.addAllProblems(withheld.problems());
            if (users == null && copiesAccess) {
                apply(link, sync);
                return false;
            }
            SharedAccess shared = new SharedAccess(target.image(), link, acls, users, isMirrored);
            apply(link, sync, users, withheld.remaining(), shared.next());
            if (groups != null || !link.getSpec().getSyncAcls()) {
                date(link, report, readMs);
            }
            return true;
        } catch (SourceException | LinkException failure) {
            report.addProblems(obstacle(
                    (copiesAccess ? "users, quotas or ACLs are not copied: " : "not copied: ") + failure.getMessage()));
            return false;
        }
    }

    static List<Acl> read(MirrorSource source, MirrorLink link, WithheldAccess withheld) {
        return link.getSpec().getSyncAcls() || link.getSpec().getAccess().getAcls()
                ? withheld.acls(source.acls())
                : List.of();
    }

    /** Tests for the local ACLs that follow the source as those of a mirrored topic or group. */
    static Predicate<Acl> isMirrored(MirrorLink link, Set<String> topics, @Nullable Set<String> groups) {
        return acl -> link.getSpec().getSyncAcls()
                && acl.getPatternType() == ACL_PATTERN_TYPE_LITERAL
                && !acl.getResourceName().equals(Acls.WILDCARD)
                && switch (acl.getResourceType()) {
                    case ACL_RESOURCE_TYPE_TOPIC -> topics.contains(acl.getResourceName());
                    case ACL_RESOURCE_TYPE_GROUP -> groups != null && groups.contains(acl.getResourceName());
                    default -> false;
                };
    }

    private void apply(
            MirrorLink link,
            AclSync sync,
            @Nullable AccessSync users,
            Set<ByteString> withheld,
            MirrorSharedAccess shared) {
        if (users == null) {
            apply(access.store(link, new LinkedHashSet<>(link.getCarriedList()), withheld, shared), sync);
            return;
        }
        MirrorLink current = access.store(link, users.during(), withheld, shared);
        access.deleteUsers(current, users);
        apply(current, sync);
        access.setQuotasAndUsers(current, users);
        access.store(current, users.after(), withheld, shared);
    }

    /** A failover reports the age of the copies, when this broker may be gone too. */
    private void date(MirrorLink link, MirrorReport.Builder report, long readMs) {
        long storedMs = target.image()
                .rows(MirrorLinks.REPORTS)
                .getOrDefault(link.getSpec().getName(), MirrorReport.getDefaultInstance())
                .getAccessCopiedMs();
        if (Math.abs(readMs - storedMs) >= DATE_MS) {
            report.setAccessCopiedMs(readMs);
        }
    }

    /** Null after a failure, which must not keep the ACLs of topics and groups from being copied. */
    private @Nullable AccessSync compareUsers(
            MirrorLink link,
            List<Acl> acls,
            Predicate<Acl> isMirrored,
            WithheldAccess withheld,
            MirrorReport.Builder report) {
        try {
            AccessSync users = access.compare(link, acls, isMirrored, withheld);
            omissions = users.omissions();
            return users;
        } catch (SourceException | LinkException failure) {
            report.addProblems(obstacle("users, their quotas and their ACLs are not copied: " + failure.getMessage()));
            return null;
        }
    }

    private void follow(AclSync sync, MirrorLink link, List<TopicSync.Pair> topics, Set<String> groups) {
        topics.forEach(pair -> sync.follow(
                AclResourceType.ACL_RESOURCE_TYPE_TOPIC,
                pair.source().name(),
                pair.local().name(),
                false));
        // Group ids get no prefix, so links from two clusters would keep removing each other's ACLs.
        boolean sharesGroups = target.image().rows(MirrorLinks.TABLE).values().stream()
                .anyMatch(other -> other.getSpec().getSyncAcls()
                        && MirrorLinks.isFollowing(other)
                        && !other.getSourceClusterId().equals(link.getSourceClusterId()));
        groups.forEach(group -> sync.follow(AclResourceType.ACL_RESOURCE_TYPE_GROUP, group, group, sharesGroups));
    }

    private void apply(MirrorLink link, AclSync sync) {
        for (AclSync.Step step : sync.steps()) {
            for (List<Acl> chunk : Tasks.chunks(step.acls(), ACLS_PER_COMMAND)) {
                List<Acl> add = step.adds() ? chunk : List.of();
                List<Acl> remove = step.adds() ? List.of() : chunk;
                access.apply(
                        link,
                        new SecurityCommands.AlterAcls(add, remove),
                        "MirrorAcls",
                        ChangeAcls.newBuilder()
                                .addAllAdd(add)
                                .addAllRemove(remove)
                                .build());
            }
        }
    }

    private static MirrorProblem obstacle(String message) {
        return Links.obstacle("ACLs", message).toBuilder()
                .setKind(MirrorProblemKind.MIRROR_PROBLEM_KIND_ACLS)
                .build();
    }

    private static MirrorProblem problem(String message) {
        return Links.problem(MirrorProblemKind.MIRROR_PROBLEM_KIND_UNSPECIFIED, "ACLs", message);
    }
}
