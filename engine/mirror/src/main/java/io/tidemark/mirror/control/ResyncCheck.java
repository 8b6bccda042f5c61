// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.SwitchDecision;
import io.tidemark.mirror.sync.TopicSync;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.SwitchMirrorRequest;
import java.util.List;

/**
 * Asks the source which topics need a resync. The link's report does not show a restore that came after the last
 * synchronization or during a pause, and lists only the first problems. Calls block.
 */
final class ResyncCheck {
    private ResyncCheck() {}

    /** Decides a resync that names no topic. Without the source, it takes the topics that the link has reported, if any. */
    static SwitchDecision decide(
            TargetCluster target, ClusterImage image, MirrorDescription mirror, SwitchMirrorRequest request) {
        SwitchDecision reported = new SwitchDecision(image, mirror, request);
        MirrorDescription.Builder current = mirror.toBuilder();
        try {
            List<MirrorProblem> known = mirror.getReport().getProblemsList();
            problemsNow(target, image, mirror.getLink()).stream()
                    .filter(problem -> !known.contains(problem))
                    .forEach(current.getReportBuilder()::addProblems);
        } catch (SourceException | LinkException failure) {
            if (reported.change().getTopicsCount() > 0) {
                return reported;
            }
            throw new LinkException("only the source can tell whether a topic needs a resync; retry, or name the topics"
                    + " with --topic. Source " + mirror.getLink().getSpec().getSource() + ": " + failure.getMessage());
        }
        return new SwitchDecision(image, current.build(), request);
    }

    private static List<MirrorProblem> problemsNow(TargetCluster target, ClusterImage image, MirrorLink link) {
        SourceSearch search = SourceSearch.run(target, link);
        Links.require(search.found(), "it does not respond");
        try (MirrorSource source = MirrorSource.open(search.address())) {
            // A node that lags would list the topic that a restore has replaced.
            return TopicSync.of(image, link, SourceListing.latest(source, link)).problems();
        }
    }
}
