// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import com.google.protobuf.ByteString;
import io.tidemark.client.TidemarkException;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.metadata.command.AlterGroupConfigs;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.GroupConfigs;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.mirror.source.InspectedSource;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.sync.GroupConfigSync;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.Links;
import io.tidemark.v1.AuthorizationMode;
import io.tidemark.v1.ChangeGroupConfigs;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.v1.MirrorReport;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Copies the configs of a link's groups. One thread at a time; calls block. */
record GroupConfigFollower(TargetCluster target, MirrorSource source) {
    private static final String SUBJECT = "Group configs";

    /** Each change is a metadata entry, and the offsets of the next synchronization wait for them. */
    private static final int CHANGES_PER_SYNC = 100;

    /** Returns whether every config that can be copied is up to date. */
    boolean sync(MirrorLink link, Set<String> followed, MirrorReport.Builder report) {
        if (!(source instanceof InspectedSource inspected)) {
            return true;
        }
        try {
            GroupConfigSync sync = new GroupConfigSync(
                    link,
                    inspected.groupConfigs(),
                    target.image().rows(GroupConfigs.TABLE),
                    followed,
                    this::isUnused,
                    protectedFrom(link));
            sync.problems().entrySet().stream()
                    .limit(LinkCoordinator.PROBLEMS_MAX)
                    .forEach(problem -> report.addProblems(problem(problem.getKey(), problem.getValue())));
            sync.changes().stream().limit(CHANGES_PER_SYNC).forEach(change -> apply(link, change));
            return sync.changes().size() <= CHANGES_PER_SYNC;
        } catch (SourceException | LinkException | TidemarkException failure) {
            report.addProblems(Links.obstacle(SUBJECT, "not copied: " + failure.getMessage()));
            return false;
        }
    }

    private GroupConfigSync.Target protectedFrom(MirrorLink link) {
        ClusterImage image = target.image();
        Map<String, ByteString> copies = new HashMap<>();
        MirrorLinks.topicsOf(image, link.getSpec().getName())
                .forEach(topic -> copies.put(topic.name(), GroupConfigs.topicIdOf(image, topic)));
        return new GroupConfigSync.Target(
                target.broker().admin().authorizer().mode() != AuthorizationMode.AUTHORIZATION_MODE_OFF,
                name -> image.topic(name) != null,
                copies);
    }

    private boolean isUnused(String groupId) {
        DescribeGroupResponse local = target.describeGroup(groupId);
        return local.getMembersCount() == 0 && local.getOffsetsList().stream().allMatch(CommittedOffset::getMirrored);
    }

    private void apply(MirrorLink link, ChangeGroupConfigs change) {
        // Fails on a coordinator that missed a switch or the link's deletion.
        target.submit(Links.change(link));
        target.submit(new AlterGroupConfigs(change));
        RequestContext context = new RequestContext(
                Principal.node(target.broker().identity().brokerId()),
                RequestContext.LOCAL.listener(),
                "mirror",
                "mirror");
        target.broker()
                .admin()
                .authorizer()
                .audit()
                .changed(context, "MirrorGroupConfigs", change, ErrorCode.ERROR_CODE_UNSPECIFIED);
    }

    private static MirrorProblem problem(String subject, String message) {
        return Links.problem(MirrorProblemKind.MIRROR_PROBLEM_KIND_UNSPECIFIED, subject, message);
    }
}
