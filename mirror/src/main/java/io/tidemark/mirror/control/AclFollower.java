// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.metadata.command.SecurityCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.sync.AclSync;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.TopicSync;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclResourceType;
import io.tidemark.v1.ChangeAcls;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.v1.MirrorReport;
import java.util.List;
import java.util.Set;

/** Copies the ACLs of a link's topics and groups. One thread at a time. */
final class AclFollower {
    private static final int ACLS_PER_COMMAND = 250;

    private final TargetCluster target;
    private final MirrorSource source;

    AclFollower(TargetCluster target, MirrorSource source) {
        this.target = target;
        this.source = source;
    }

    /** Returns whether every ACL that can be copied is up to date. */
    boolean sync(MirrorLink link, List<TopicSync.Pair> topics, Set<String> groups, MirrorReport.Builder report) {
        if (!link.getSpec().getSyncAcls()) {
            return true;
        }
        try {
            target.requireAclSync();
            AclSync sync = compare(link, topics, groups);
            sync.problems().stream()
                    .limit(LinkCoordinator.PROBLEMS_MAX)
                    .forEach(problem -> report.addProblems(problem(problem)));
            for (AclSync.Step step : sync.steps()) {
                Tasks.chunks(step.acls(), ACLS_PER_COMMAND)
                        .forEach(
                                chunk -> apply(link, step.adds() ? chunk : List.of(), step.adds() ? List.of() : chunk));
            }
            return true;
        } catch (SourceException | LinkException failure) {
            report.addProblems(Links.obstacle("ACLs", "not copied: " + failure.getMessage()).toBuilder()
                    .setKind(MirrorProblemKind.MIRROR_PROBLEM_KIND_ACLS)
                    .build());
            return false;
        }
    }

    private AclSync compare(MirrorLink link, List<TopicSync.Pair> topics, Set<String> groups) {
        List<Acl> acls = source.acls();
        ClusterImage image = target.image();
        AclSync sync = new AclSync(acls, image.rows(SecurityTables.ACLS).values());
        topics.forEach(pair -> sync.follow(
                AclResourceType.ACL_RESOURCE_TYPE_TOPIC,
                pair.source().name(),
                pair.local().name(),
                false));
        // Group ids get no prefix, so links from two clusters would keep removing each other's ACLs.
        boolean sharesGroups = image.rows(MirrorLinks.TABLE).values().stream()
                .anyMatch(other -> other.getSpec().getSyncAcls()
                        && MirrorLinks.isFollowing(other)
                        && !other.getSourceClusterId().equals(link.getSourceClusterId()));
        groups.forEach(group -> sync.follow(AclResourceType.ACL_RESOURCE_TYPE_GROUP, group, group, sharesGroups));
        return sync;
    }

    private void apply(MirrorLink link, List<Acl> add, List<Acl> remove) {
        // Fails on a coordinator that missed a switch or the link's deletion.
        target.submit(Links.change(link));
        target.submit(new SecurityCommands.AlterAcls(add, remove));
        RequestContext context = new RequestContext(
                Principal.node(target.broker().identity().brokerId()),
                RequestContext.LOCAL.listener(),
                "mirror",
                "mirror");
        target.broker()
                .admin()
                .authorizer()
                .audit()
                .changed(
                        context,
                        "MirrorAcls",
                        ChangeAcls.newBuilder()
                                .addAllAdd(add)
                                .addAllRemove(remove)
                                .build(),
                        ErrorCode.ERROR_CODE_UNSPECIFIED);
    }

    private static MirrorProblem problem(String message) {
        return Links.problem(MirrorProblemKind.MIRROR_PROBLEM_KIND_UNSPECIFIED, "ACLs", message);
    }
}
