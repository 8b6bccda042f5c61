// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.client.transfer.follow.KeptTiering;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.control.TopicName;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Lifetimes;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.TopicLifetime;
import io.tidemark.v1.TopicStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A copy that a failback or resync creates takes the settings that describe this cluster from the topic that it replaces here. */
public final class Predecessors {
    private static final Pattern DIVERGED = Pattern.compile("(.+)\\.diverged\\.(\\d{1,9})");
    private static final List<String> KEPT =
            List.of(TopicConfigs.MIN_IN_SYNC_REPLICAS.name(), TopicConfigs.MIN_IN_SYNC_RACKS.name());

    private Predecessors() {}

    /**
     * The topic that a new copy replaces: the last one that was set aside from its name, or else the one of which its source topic
     * was a copy, whatever names both have now.
     *
     * @param source the status of the source topic
     */
    public static Optional<TopicImage> of(ClusterImage image, String name, TopicStatus source) {
        return lastOfName(image, name).or(() -> source.getOriginsList().stream()
                .filter(origin -> origin.getClusterId().equals(image.clusterId())
                        && origin.getTopicId().size() == 2 * Long.BYTES)
                .flatMap(origin -> Stream.ofNullable(image.topics().get(Uuids.of(origin.getTopicId()))))
                .filter(Predecessors::isSetAside)
                .findFirst());
    }

    private static boolean isSetAside(TopicImage topic) {
        return topic.status().getOwner().equals(MirrorLinks.DIVERGED_OWNER);
    }

    /** Numbers are reused, so they decide only among topics of unknown age. */
    private static Optional<TopicImage> lastOfName(ClusterImage image, String name) {
        return setAside(image, name)
                .filter(topic -> !isTail(image, topic))
                .max(Comparator.comparingLong((TopicImage topic) -> image.rows(Lifetimes.LIVE)
                                .getOrDefault(topic.topicId(), TopicLifetime.getDefaultInstance())
                                .getCreatedMs())
                        .thenComparingInt(topic -> number(topic, name)));
    }

    /** Every {@code NAME.diverged.N} of a name, also in its grace period. */
    private static Stream<TopicImage> setAside(ClusterImage image, String name) {
        return image.topics().values().stream()
                .filter(Predecessors::isSetAside)
                .filter(topic -> number(topic, name) > 0);
    }

    /** The N of {@code NAME.diverged.N}, in which a long name is shortened; 0 for any other topic. */
    private static int number(TopicImage topic, String name) {
        Matcher parts = DIVERGED.matcher(topic.name());
        boolean matches = parts.matches()
                && (name.equals(parts.group(1))
                        || (topic.name().length() == TopicName.MAX_LENGTH && name.startsWith(parts.group(1))));
        return matches ? Integer.parseInt(parts.group(2)) : 0;
    }

    /** An incremental failback creates a topic under such a name for the records after the fork, and keeps the original. */
    private static boolean isTail(ClusterImage image, TopicImage topic) {
        return image.rows(Lifetimes.LIVE)
                .getOrDefault(topic.topicId(), TopicLifetime.getDefaultInstance())
                .getNamesList()
                .contains(topic.name());
    }

    /** Gives a new copy its predecessor's replication factor, minimum ISR and racks, and tiering. */
    public static void inherit(ClusterImage image, TopicImage predecessor, CreateTopicRequest.Builder copy) {
        copy.setReplicationFactor(predecessor.partitions().stream()
                .mapToInt(partition ->
                        partition.replicas().size() - partition.removing().size())
                .max()
                .orElse(0));
        predecessor.configs().forEach((key, value) -> {
            if (KEPT.contains(key)) {
                copy.putConfigs(key, value);
            }
        });
        Map<String, String> tiered =
                KeptTiering.apply(predecessor.configs(), copy.getConfigsMap(), image.clusterConfigs());
        copy.clearConfigs().putAllConfigs(tiered);
    }
}
