// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import io.tidemark.engine.memory.TopicTraffic;
import io.tidemark.engine.memory.TopicTraffic.Counts;
import io.tidemark.engine.memory.TopicTraffic.Kind;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The topics that get their own traffic series: those with the most bytes. */
record ListedTopics(List<Topic> listed, int omitted, Counts total) {
    /** The bytes are read once, because they change while the topics are sorted. */
    record Topic(String name, long bytes, Counts counts) {}

    static ListedTopics of(TopicTraffic traffic, ClusterImage image, int limit) {
        List<Topic> live = new ArrayList<>();
        traffic.byTopic().forEach((topicId, counts) -> {
            TopicImage topic = image.topics().get(topicId);
            // A new topic may have the name of a deleted one.
            if (topic != null && !topic.isDeleted()) {
                live.add(new Topic(topic.name(), counts.get(Kind.BYTES_IN) + counts.get(Kind.BYTES_OUT), counts));
            }
        });
        live.sort(Comparator.comparingLong(Topic::bytes).reversed().thenComparing(Topic::name));
        return new ListedTopics(
                live.subList(0, Math.min(limit, live.size())), Math.max(0, live.size() - limit), traffic.total());
    }
}
