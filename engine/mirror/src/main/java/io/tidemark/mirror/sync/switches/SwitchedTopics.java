// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync.switches;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.mirror.sync.Cuts;
import io.tidemark.mirror.sync.LinkFilter;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.SwitchoverCheck;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.TopicStates;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The source topics on which a switch acts.
 *
 * @param all every topic of the source
 * @param copied the link's topics whose source topic still exists under its name
 * @param uncopied once the promotion has begun, the other topics that the link selects. They must not stay writable either.
 */
public record SwitchedTopics(List<TopicDescription> all, List<Match> copied, List<TopicDescription> uncopied) {
    /** A local topic and the source topic that it was copied from. */
    public record Match(TopicImage local, TopicDescription source) {}

    /** {@code listing} is called only once the promotion has begun. */
    public static SwitchedTopics of(
            ClusterImage image, MirrorLink link, List<TopicDescription> all, Supplier<List<SourceTopic>> listing) {
        Map<ByteString, TopicDescription> unmatched = new LinkedHashMap<>();
        all.forEach(topic -> unmatched.put(topic.getTopicId(), topic));
        LinkFilter filter = new LinkFilter(link);
        List<Match> copied = new ArrayList<>();
        for (TopicImage local : Links.topicsOf(image, link)) {
            TopicOrigin origin = local.status().getOrigins(0);
            TopicDescription source = unmatched.get(origin.getTopicId());
            // The owner of a promoted topic can change its origin, but not what the link selects.
            if (source != null && source.getName().equals(origin.getTopic()) && filter.selectsTopic(source.getName())) {
                copied.add(new Match(Cuts.forkedAtVoids(image, local), source));
                unmatched.remove(source.getTopicId());
            }
        }

        List<TopicDescription> uncopied = (MirrorLinks.isFollowing(link) ? List.<SourceTopic>of() : listing.get())
                .stream()
                        .filter(topic -> topic.originClusterIds().isEmpty() && filter.selects(topic, image.clusterId()))
                        .flatMap(topic -> Stream.ofNullable(unmatched.get(Uuids.toBytes(topic.topicId()))))
                        .toList();
        return new SwitchedTopics(all, copied, uncopied);
    }

    /** The source topics of the copied ones. */
    List<TopicDescription> originals() {
        return copied.stream().map(Match::source).toList();
    }

    /** The copied and the uncopied topics. */
    public List<TopicDescription> affected() {
        return Stream.concat(copied.stream().map(Match::source), uncopied.stream())
                .toList();
    }

    /** The ids of the affected topics in a state. */
    public List<ByteString> idsIn(TopicState state) {
        return affected().stream()
                .filter(topic -> topic.getStatus().getState() == state)
                .map(TopicDescription::getTopicId)
                .toList();
    }

    /** The partitions of the source's offsets topic. */
    List<PartitionRecord> offsetsPartitions() {
        return all.stream()
                .filter(topic -> topic.getName().equals(ReservedNames.OFFSETS_TOPIC))
                .flatMap(topic -> topic.getPartitionsList().stream())
                .toList();
    }

    /** Why the source could not be drained; empty if it could. */
    public String obstacle(MirrorLink link) {
        boolean lacksCoordinator = !link.getSpec().getSkipGroups()
                && offsetsPartitions().stream().anyMatch(partition -> partition.getLeader() < 0);
        return lacksCoordinator
                ? "a partition of the source's " + ReservedNames.OFFSETS_TOPIC + " has no leader"
                : SwitchoverCheck.ofSource(affected());
    }

    /** A topic that the source itself mirrors is written elsewhere, so its writes cannot be moved from there. */
    public void requireOriginals() {
        for (Match match : copied) {
            Links.require(
                    !TopicStates.isCopy(match.source().getStatus().getState()),
                    "source topic " + match.source().getName() + " is itself a mirror topic; switch that mirror first");
        }
    }
}
