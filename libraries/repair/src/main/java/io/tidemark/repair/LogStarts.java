// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.ReplicaDescription;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TopicDescription;
import io.tidemark.wire.RetractedSpans;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The first offsets of all replicas of some topics. An election can return to any of them. */
public final class LogStarts {
    private final Map<ByteString, TopicDescription> topics = new HashMap<>();
    private final Map<TopicPartition, Map<Integer, Long>> byBroker = new HashMap<>();
    private boolean isComplete = true;

    /** Removes the rows whose records every replica, and the tier, has deleted, and returns them. */
    public List<Retraction> prune(Admin admin, RetractionClient retractions, List<Retraction> rows, Operator operator) {
        query(admin, rows.stream().map(Retraction::getTopicId).collect(Collectors.toSet()), operator);
        List<Retraction> pruned = rows.stream().filter(this::arePast).toList();
        for (int i = 0; i < pruned.size(); i += RetractedSpans.TOPICS_MAX) {
            retractions.change(
                    RetractionChange.RETRACTION_CHANGE_FORGET,
                    Changes.keys(pruned.subList(i, Math.min(pruned.size(), i + RetractedSpans.TOPICS_MAX))));
        }
        return pruned;
    }

    private void query(Admin admin, Set<ByteString> topicIds, Operator operator) {
        admin.describeTopics(List.of()).stream()
                .filter(topic -> topicIds.contains(topic.getTopicId()))
                .forEach(this::add);
        for (BrokerDescription broker : admin.describeCluster().getBrokersList()) {
            try {
                admin.describeReplicas(broker, List.of())
                        .getReplicasList()
                        .forEach(log -> add(broker.getBrokerId(), log));
            } catch (TidemarkException e) {
                isComplete = false;
                operator.warn("broker " + broker.getBrokerId() + " did not report its logs, so their retractions stay: "
                        + e.getMessage());
            }
        }
        // Brokers report by name, and a topic may have been renamed or reassigned meanwhile.
        Map<ByteString, TopicDescription> before = Map.copyOf(topics);
        topics.clear();
        admin.describeTopics(List.of()).stream()
                .filter(topic -> topic.getName()
                        .equals(before.getOrDefault(topic.getTopicId(), TopicDescription.getDefaultInstance())
                                .getName()))
                .forEach(this::add);
    }

    void add(TopicDescription topic) {
        topics.put(topic.getTopicId(), topic);
    }

    void add(int brokerId, ReplicaDescription log) {
        if (log.getOffline().isEmpty()) {
            byBroker.computeIfAbsent(new TopicPartition(log.getTopic(), log.getPartition()), unused -> new HashMap<>())
                    .put(brokerId, log.getLogStartOffset());
        }
    }

    /** Whether every broker has responded. */
    public boolean isComplete() {
        return isComplete;
    }

    /** Whether every replica, and the tier, is known to have deleted all offsets of the row. */
    boolean arePast(Retraction row) {
        TopicDescription topic = topics.get(row.getTopicId());
        return topic != null
                && RetractedSpans.enclosing(row.getSpansList()).stream().allMatch(span -> arePast(topic, span));
    }

    private boolean arePast(TopicDescription topic, RetractedSpan span) {
        Map<Integer, Long> starts =
                byBroker.getOrDefault(new TopicPartition(topic.getName(), span.getPartition()), Map.of());
        return span.getPartition() < topic.getPartitionsCount()
                && topic.getPartitions(span.getPartition()).getReplicasList().stream()
                        .allMatch(broker -> starts.getOrDefault(broker, -1L) >= span.getEndOffset())
                && topic.getTiersList().stream()
                        .filter(tier -> tier.getPartition() == span.getPartition())
                        .map(TierRecord::getContent)
                        .allMatch(tier -> tier.getRootKey().isEmpty() || tier.getStartOffset() >= span.getEndOffset());
    }
}
