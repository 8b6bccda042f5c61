// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.mirror.source.InspectedSource;
import io.tidemark.mirror.source.Inventory;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.sync.AccessSync;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.Omissions;
import io.tidemark.mirror.sync.TopicSync;
import io.tidemark.mirror.sync.UnseenTopics;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorReport;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.TopicLifetimes;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks a source from time to time for what a link leaves out. Calls block. One thread at a time. */
final class OmissionSurvey {
    private static final Logger LOG = LoggerFactory.getLogger(OmissionSurvey.class);

    /** A survey takes several requests, and a changed result takes a metadata entry. */
    private static final int SYNCS_PER_SURVEY = 10;

    private static final long PAUSE_MAX_MS = 10_000;

    /** Each takes a round trip, while the operator waits for the plan. */
    private static final int CONFIG_READS_MAX = 20;

    private final TargetCluster target;
    private final MirrorSource source;
    private @Nullable List<MirrorProblem> latest;
    private @Nullable MirrorSpec surveyed;
    private @Nullable TopicLifetimes unseen;
    private List<MirrorProblem> access = List.of();
    private long dueMs;

    OmissionSurvey(TargetCluster target, MirrorSource source) {
        this.target = target;
        this.source = source;
    }

    /** Finds the topics that came and went. It runs with every synchronization, because a failover's result depends on them. */
    void findUnseen(MirrorLink link) {
        unseen = unseen(target.image(), link, source);
    }

    /** Takes what the link leaves out of the users that it selects. A change makes a survey due. */
    void setAccess(List<MirrorProblem> omissions) {
        if (!omissions.equals(access)) {
            access = omissions;
            surveyed = null;
        }
    }

    /** Surveys the source if that is due. */
    void refresh(MirrorLink link, Collection<String> omittedConfigs) {
        if (link.getSpec().equals(surveyed) && target.broker().clock().monotonicMs() < dueMs) {
            return;
        }
        latest = Stream.concat(
                        survey(target.image(), link, source, omittedConfigs, known(link)).stream(), access.stream())
                .distinct()
                .toList();
        surveyed = link.getSpec();
        dueMs = target.broker().clock().monotonicMs()
                + Math.min(PAUSE_MAX_MS, (long) SYNCS_PER_SURVEY * Links.syncIntervalMs(link.getSpec()));
    }

    /** Puts the last result into a report. A step that fails keeps it, because a failover needs it when the source is gone. */
    void addTo(MirrorReport.Builder report, MirrorLink link) {
        if (MirrorLinks.isFollowing(link)) {
            TopicLifetimes topics = Objects.requireNonNullElseGet(
                    unseen, () -> report(target.image(), link).getUnseen());
            report.clearOmissions().clearUnseen().addAllOmissions(known(link));
            UnseenTopics.omission(topics).ifPresent(report::addOmissions);
            if (!topics.equals(TopicLifetimes.getDefaultInstance())) {
                report.setUnseen(topics);
            }
        }
    }

    private List<MirrorProblem> known(MirrorLink link) {
        return Objects.requireNonNullElseGet(latest, () -> stored(target.image(), link));
    }

    /** The omissions as of now, for the plan of a switchover. Configs come from the report, or else from the first topics. */
    static List<MirrorProblem> now(ClusterImage image, MirrorLink link, MirrorSource source, TopicSync sync) {
        List<MirrorProblem> stored = stored(image, link);
        List<MirrorProblem> configs = stored.stream()
                .filter(each -> each.getSubject().equals(Omissions.CONFIGS))
                .toList();
        NamedReads reads = new NamedReads(source);
        List<String> read = sync.followed().stream()
                .limit(configs.isEmpty() ? CONFIG_READS_MAX : 0)
                .flatMap(pair ->
                        Omissions.configs(
                                reads.configs(pair.source()).orElse(Map.of()),
                                image,
                                pair.local().topicId())
                                .stream())
                .toList();
        return Stream.of(
                        survey(image, link, source, read, stored).stream(),
                        configs.stream(),
                        stored.stream().filter(each -> each.getSubject().equals(AccessSync.SUBJECT)),
                        UnseenTopics.omission(unseen(image, link, source)).stream())
                .flatMap(entries -> entries)
                .distinct()
                .toList();
    }

    private static List<MirrorProblem> survey(
            ClusterImage image,
            MirrorLink link,
            MirrorSource source,
            Collection<String> omittedConfigs,
            List<MirrorProblem> earlier) {
        try {
            Inventory inventory = source instanceof InspectedSource inspected ? inspected.inventory() : Inventory.NONE;
            return Omissions.of(image, link, source.topics(), source.groups(), inventory, omittedConfigs);
        } catch (SourceException | LinkException failure) {
            LOG.debug(
                    "Failed to check what mirror {} leaves out", link.getSpec().getName(), failure);
            MirrorProblem unchecked = Omissions.entry(
                    "Omissions", "the last check failed, so the source may have more that is not copied");
            return Stream.concat(earlier.stream(), Stream.of(unchecked))
                    .distinct()
                    .toList();
        }
    }

    private static TopicLifetimes unseen(ClusterImage image, MirrorLink link, MirrorSource source) {
        return source instanceof InspectedSource inspected
                ? UnseenTopics.of(image, link, inspected.lifetimes(link.getCreatedMs()))
                : TopicLifetimes.getDefaultInstance();
    }

    /** The result of the last survey. */
    private static List<MirrorProblem> stored(ClusterImage image, MirrorLink link) {
        return report(image, link).getOmissionsList().stream()
                .filter(each -> !each.getSubject().equals(UnseenTopics.SUBJECT))
                .toList();
    }

    private static MirrorReport report(ClusterImage image, MirrorLink link) {
        return image.rows(MirrorLinks.REPORTS)
                .getOrDefault(link.getSpec().getName(), MirrorReport.getDefaultInstance());
    }
}
