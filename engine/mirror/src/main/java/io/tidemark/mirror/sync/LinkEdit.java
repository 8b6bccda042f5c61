// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;
import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorAccess;
import io.tidemark.v1.MirrorCut;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.MirrorSplit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Validates the changes that an operator requests of a link, and derives their commands. Fails with {@link LinkException}. */
public final class LinkEdit {
    private final ClusterImage image;
    private final MirrorLink link;

    /** For a link of the image. */
    public LinkEdit(ClusterImage image, MirrorLink link) {
        this.image = image;
        this.link = link;
    }

    /** Whether the request changes what the link selects. */
    public static boolean changesFilters(AlterMirrorRequest request) {
        return request.hasTopics() || request.hasExcludeTopics() || request.hasGroups() || request.hasExcludeGroups();
    }

    /** The command for everything in a request except a split. */
    public ChangeMirror.Builder alter(AlterMirrorRequest request) {
        MirrorLink.Builder next = link.toBuilder();
        pause(request, next);
        if (request.hasThrottleBytesPerS()) {
            next.getSpecBuilder().setThrottleBytesPerS(request.getThrottleBytesPerS());
        }
        if (request.hasRedirectClients()) {
            next.getSpecBuilder().setRedirectClients(request.getRedirectClients());
            Links.require(
                    !request.getRedirectClients() || link.getSourcePrefix().isEmpty(),
                    "clients cannot be redirected, because the topics have other names on the source");
        }
        if (request.hasSource()) {
            next.clearSourceBrokers().getSpecBuilder().setSource(request.getSource());
        }
        if (request.getOverwriteAccess()) {
            next.clearWithheldAccess();
        }
        if (request.hasAccess()) {
            Links.require(
                    isSteady() || link.getPhase() == MIRROR_PHASE_FAILED_OVER,
                    "what a mirror copies of users can be changed while mirroring or after a failover, but not during or after another switch");
            if (request.getAccess().equals(MirrorAccess.getDefaultInstance())) {
                next.clearCarried().getSpecBuilder().clearAccess();
            } else {
                next.getSpecBuilder().setAccess(request.getAccess());
            }
        }
        if (!changesFilters(request)) {
            Links.validate(next.getSpec());
            return Links.change(link).setLink(next);
        }
        Links.require(
                isSteady() || link.getPhase() == MIRROR_PHASE_FAILED_OVER,
                "the filters can be changed while mirroring or after a failover, but not during or after another switch");
        setFilters(request, next.getSpecBuilder());
        Links.validate(next.getSpec());
        LinkFilter filter = new LinkFilter(next.build());
        if (LinkStep.of(image, link) == LinkStep.FENCE) {
            requireStillFenced(filter);
        }
        return Links.replace(link, next).addAllTopics(filter.dropped(image));
    }

    /** The fence covers only selected topics, so a promoted one that left the link would stay writable on both clusters. */
    private void requireStillFenced(LinkFilter next) {
        LinkFilter current = new LinkFilter(link);
        for (TopicImage topic : Links.topicsOf(image, link)) {
            String origin = topic.status().getOrigins(0).getTopic();
            Links.require(
                    next.selectsTopic(origin) || !current.selectsTopic(origin),
                    "topic " + topic.name() + " cannot leave the mirror before its source topic is read-only, or both"
                            + " clusters would accept writes; wait until `tidemark mirror describe "
                            + link.getSpec().getName() + "` shows that the source is read-only");
        }
    }

    private void pause(AlterMirrorRequest request, MirrorLink.Builder next) {
        boolean byTopic = request.getPauseTopicsCount() + request.getResumeTopicsCount() > 0;
        Links.require(
                !(request.hasPaused() || byTopic) || link.getPhase() == MIRROR_PHASE_MIRRORING,
                "a mirror cannot be paused or resumed once a switch has begun");
        if (request.hasPaused()) {
            next.setPaused(request.getPaused());
            if (!request.getPaused()) {
                next.clearPausedTopics();
            }
        }
        if (byTopic) {
            Links.require(
                    request.getResumeTopicsCount() == 0 || !next.getPaused(),
                    "the whole mirror is paused; resume it without naming topics");
            Set<ByteString> paused = new LinkedHashSet<>(next.getPausedTopicsList());
            paused.retainAll(ids(Links.topicsOf(image, link)));
            paused.addAll(
                    ids(topics(request.getPauseTopicsList(), link.getSpec().getName())));
            paused.removeAll(
                    ids(topics(request.getResumeTopicsList(), link.getSpec().getName())));
            next.clearPausedTopics().addAllPausedTopics(paused);
        }
    }

    private static void setFilters(AlterMirrorRequest request, MirrorSpec.Builder spec) {
        if (request.hasTopics()) {
            spec.clearTopics().addAllTopics(request.getTopics().getPatternsList());
        }
        if (request.hasExcludeTopics()) {
            spec.clearExcludeTopics()
                    .addAllExcludeTopics(request.getExcludeTopics().getPatternsList());
        }
        if (request.hasGroups()) {
            spec.clearGroups().addAllGroups(request.getGroups().getPatternsList());
        }
        if (request.hasExcludeGroups()) {
            spec.clearExcludeGroups()
                    .addAllExcludeGroups(request.getExcludeGroups().getPatternsList());
        }
        Links.require(
                !spec.getSkipGroups() || spec.getGroupsCount() + spec.getExcludeGroupsCount() == 0,
                "the mirror copies no groups, so it takes no group filter");
    }

    /**
     * The commands that move topics to a new link with the same settings. The first hands them over and excludes them, and
     * the second creates the link. After a failure in between, the same request completes the split.
     */
    public List<ChangeMirror.Builder> split(MirrorSplit split) {
        Links.require(isSteady(), "only a link that is mirroring can be split");
        Links.require(split.getTopicsCount() > 0, "name the topics to move");
        Links.require(!split.getName().equals(link.getSpec().getName()), "the new mirror needs another name");
        List<TopicImage> topics = topics(split.getTopicsList(), split.getName());
        LinkFilter filter = new LinkFilter(link);
        List<String> patterns = topics.stream()
                .map(topic ->
                        filter.plain(topic.status().getOrigins(0).getTopic()).replace(".", "\\."))
                .toList();
        MirrorLink.Builder created = link.toBuilder()
                .clearVersion()
                .clearCreatedVersion()
                .clearReversesVersion()
                .clearAborted()
                .clearTails()
                .clearCarried()
                .clearFindings()
                .clearFullCopies();
        // Users follow one link. Two that are switched separately would copy them in both directions.
        created.getSpecBuilder()
                .clearAccess()
                .setName(split.getName())
                .clearTopics()
                .addAllTopics(patterns)
                .clearExcludeTopics();
        Links.validate(created.getSpec());
        String owner = MirrorLinks.owner(split.getName());
        List<TopicImage> unmoved = topics.stream()
                .filter(topic -> !topic.status().getOwner().equals(owner))
                .toList();
        if (image.rows(MirrorLinks.TABLE).containsKey(split.getName())) {
            Links.require(
                    unmoved.isEmpty(), "a mirror named " + split.getName() + " already exists; choose another name");
            return List.of();
        }
        Set<String> excluded = new LinkedHashSet<>(link.getSpec().getExcludeTopicsList());
        excluded.addAll(patterns);
        MirrorLink.Builder rest = link.toBuilder();
        Links.validate(rest.getSpecBuilder()
                .clearExcludeTopics()
                .addAllExcludeTopics(excluded)
                .build());
        ChangeMirror.Builder handOver = Links.replace(link, rest);
        if (!unmoved.isEmpty()) {
            handOver.setCut(MirrorCut.newBuilder().setName(split.getName()));
        }
        unmoved.forEach(topic -> handOver.addTopicsBuilder()
                .setTopicId(Uuids.toBytes(topic.topicId()))
                .setOwner(owner));
        return List.of(handOver, Links.replace(created.build(), created));
    }

    private boolean isSteady() {
        return link.getPhase() == MIRROR_PHASE_MIRRORING && !link.getSourceFenced();
    }

    /** The named mirror topics, which belong to this link or to {@code otherLink}. */
    private List<TopicImage> topics(List<String> names, String otherLink) {
        List<String> owners = List.of(MirrorLinks.owner(link.getSpec().getName()), MirrorLinks.owner(otherLink));
        List<TopicImage> topics = new ArrayList<>();
        for (String name : new TreeSet<>(names)) {
            TopicImage topic = image.topic(name);
            if (topic == null
                    || topic.state() != TOPIC_STATE_MIRROR
                    || !owners.contains(topic.status().getOwner())
                    || topic.status().getOriginsCount() == 0
                    || !topic.status().getOrigins(0).getClusterId().equals(link.getSourceClusterId())) {
                throw new LinkException(
                        "topic " + name + " does not belong to this mirror; see `tidemark mirror describe "
                                + link.getSpec().getName() + "`");
            }
            topics.add(topic);
        }
        return topics;
    }

    private static Set<ByteString> ids(List<TopicImage> topics) {
        return topics.stream()
                .map(topic -> Uuids.toBytes(topic.topicId()))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }
}
