// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Lifetimes;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.text.Times;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.TopicLifetime;
import io.tidemark.v1.TopicLifetimes;
import io.tidemark.warning.Names;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The selected topics that a source has deleted while its link had no copy of them, as during a pause. */
public final class UnseenTopics {
    /** The subject of their entry among a link's omissions. */
    public static final String SUBJECT = "Deleted topics";

    static final int LISTED_MAX = 100;

    private UnseenTopics() {}

    /** Finds them among the source's lifetimes since the link's creation, and gives them their local names. */
    public static TopicLifetimes of(ClusterImage image, MirrorLink link, TopicLifetimes source) {
        Set<ByteString> copied = new HashSet<>();
        image.topics()
                .values()
                .forEach(topic -> topic.status().getOriginsList().forEach(origin -> copied.add(origin.getTopicId())));
        image.rows(Lifetimes.DELETED).values().forEach(topic -> copied.add(topic.getOriginTopicId()));
        LinkFilter filter = new LinkFilter(link);
        List<TopicLifetime> unseen = new ArrayList<>();
        for (TopicLifetime topic : source.getTopicsList()) {
            if (topic.getDeletedMs() > 0 && !copied.contains(topic.getTopicId()) && !isOwn(image, topic)) {
                topic.getNamesList().stream()
                        .filter(filter::selectsTopic)
                        .findFirst()
                        .ifPresent(name -> unseen.add(topic.toBuilder()
                                .clearNames()
                                .addNames(filter.localName(name))
                                .build()));
            }
        }
        int excess = Math.max(0, unseen.size() - LISTED_MAX);
        long forgottenMs = Math.max(
                source.getForgottenUntilMs(),
                excess == 0 ? 0 : unseen.get(excess - 1).getDeletedMs());
        return TopicLifetimes.newBuilder()
                .addAllTopics(unseen.subList(excess, unseen.size()))
                .setForgottenUntilMs(forgottenMs < link.getCreatedMs() ? 0 : forgottenMs)
                .build();
    }

    /** Their entry among the link's omissions. */
    public static Optional<MirrorProblem> omission(TopicLifetimes unseen) {
        List<String> names = unseen.getTopicsList().stream()
                .map(topic -> topic.getNames(0) + " (deleted at " + Times.format(topic.getDeletedMs()) + ")")
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(Omissions.entry(
                        SUBJECT,
                        "the source deleted them before they were copied (another topic of the same name is not affected): "
                                + Names.brief(names)));
    }

    /** A link never copies a copy of this cluster's topic back. */
    private static boolean isOwn(ClusterImage image, TopicLifetime topic) {
        return !topic.getOriginTopicId().isEmpty()
                && (image.topics().containsKey(Uuids.of(topic.getOriginTopicId()))
                        || image.rows(Lifetimes.DELETED).values().stream()
                                .anyMatch(own -> own.getTopicId().equals(topic.getOriginTopicId())));
    }
}
