// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.SearchedPartition;
import io.tidemark.v1.TopicDescription;
import io.tidemark.wire.RelatedTopics;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.TopicStates;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** What a cluster has stored of the searches for an erasure that is being repeated. Pure. */
final class EarlierSearches {
    private final Cutoff byTime;
    private final Map<ByteString, List<Retraction>> byTopic;

    /**
     * @param listed the erasure's rows, also those of purged topics; empty unless it is repeated
     * @param stored the complete rows of their topics
     */
    EarlierSearches(String erasureId, List<Retraction> listed, List<Retraction> stored) {
        this.byTime = listed.stream()
                .map(Retraction::getTimeMs)
                .min(Comparator.naturalOrder())
                .map(timeMs -> Cutoff.at(erasureId, timeMs))
                .orElse(Cutoff.NONE);
        this.byTopic = stored.stream()
                .filter(row -> RetractedSpans.idOf(row).equals(erasureId))
                .collect(Collectors.groupingBy(Retraction::getTopicId));
    }

    Cutoff cutoff(List<TopicDescription> topics) {
        Cutoff cutoff = byTime.withOriginals(topics.stream()
                .filter(topic -> RelatedTopics.lineage(topic).size() == 1)
                .map(TopicDescription::getTopicId)
                .filter(topicId ->
                        byTopic.getOrDefault(topicId, List.of()).stream().anyMatch(byTime::isFirst))
                .collect(Collectors.toSet()));
        for (Map.Entry<ByteString, List<Retraction>> topic : byTopic.entrySet()) {
            cutoff = cutoff.with(topic.getKey(), topic.getValue());
        }
        return cutoff;
    }

    /** Whether the replicas of one of the topics wait for the new search to replace their latest. A copy stores none of its own. */
    boolean sawLessThan(Findings found, List<TopicDescription> topics) {
        return topics.stream()
                .filter(topic -> !TopicStates.isCopy(topic.getStatus().getState()))
                .map(TopicDescription::getTopicId)
                .anyMatch(topicId -> sawLess(topicId, found.unseen.getOrDefault(topicId, List.of())));
    }

    private boolean sawLess(ByteString topicId, List<SearchedPartition> unseenNow) {
        Map<Integer, SearchedPartition> now =
                unseenNow.stream().collect(Collectors.toMap(SearchedPartition::getPartition, log -> log));
        return byTopic.getOrDefault(topicId, List.of()).stream()
                .filter(Retraction::hasSearch)
                .max(Comparator.comparingLong(Retraction::getTimeMs))
                .stream()
                .flatMap(latest -> latest.getSearch().getPartitionsList().stream())
                .anyMatch(log ->
                        sawLess(log, now.getOrDefault(log.getPartition(), SearchedPartition.getDefaultInstance())));
    }

    private static boolean sawLess(SearchedPartition earlier, SearchedPartition now) {
        return earlier.getLacksReplacements()
                || earlier.getStartOffset() > now.getStartOffset()
                || Cutoff.unseenEndOffset(earlier) > Cutoff.unseenEndOffset(now);
    }
}
