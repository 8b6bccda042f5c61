// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.kafka.api.KafkaApi;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a KIP-848 assignment under the ids that its topics had before a switch. franz-go resolves only the first id that it has
 * seen for a name, and its heartbeats do not show which that is. It reads nothing under the other ids, but reports them as owned.
 */
final class FormerAssignments {
    private FormerAssignments() {}

    /** Serves a heartbeat of franz-go. {@code successors} has the id of the topic that continues each former id. */
    static CompletableFuture<? extends ApiMessage> heartbeat(
            KafkaApi api,
            KafkaCall call,
            ConsumerGroupHeartbeatRequestData request,
            ClusterImage image,
            Map<UUID, UUID> successors) {
        Follower client = Follower.of(call);
        if (request.subscribedTopicRegex() != null
                && !request.subscribedTopicRegex().isEmpty()) {
            client.readsNoDivergedTopic = false;
        } else if (request.subscribedTopicNames() != null) {
            client.readsNoDivergedTopic =
                    request.subscribedTopicNames().stream().map(image::topic).noneMatch(FormerAssignments::isDiverged);
        }
        boolean hidesDiverged = client.readsNoDivergedTopic;
        Predicate<UUID> isAlias = id -> {
            TopicImage own = image.topics().get(id);
            return successors.containsKey(id) && (own == null || own.isDeleted() || (hidesDiverged && isDiverged(own)));
        };
        if (request.topicPartitions() != null) {
            request.topicPartitions().removeIf(topic -> isAlias.test(KafkaIds.fromKafka(topic.topicId())));
        }
        return api.handler().handle(call, request).thenApply(response -> {
            var assignment = ((ConsumerGroupHeartbeatResponseData) response).assignment();
            if (assignment != null) {
                assignment.setTopicPartitions(withAliases(assignment.topicPartitions(), successors, isAlias));
            }
            return response;
        });
    }

    private static List<TopicPartitions> withAliases(
            List<TopicPartitions> assigned, Map<UUID, UUID> successors, Predicate<UUID> isAlias) {
        Map<UUID, List<Integer>> partitions = new HashMap<>();
        assigned.forEach(topic -> partitions.put(KafkaIds.fromKafka(topic.topicId()), topic.partitions()));
        List<TopicPartitions> all = new ArrayList<>(assigned);
        successors.forEach((former, successor) -> {
            List<Integer> numbers = partitions.get(successor);
            if (numbers != null && !partitions.containsKey(former) && isAlias.test(former)) {
                all.add(new TopicPartitions()
                        .setTopicId(KafkaIds.toKafka(former))
                        .setPartitions(numbers));
            }
        });
        return all;
    }

    private static boolean isDiverged(@Nullable TopicImage topic) {
        return topic != null && topic.status().getOwner().equals(MirrorLinks.DIVERGED_OWNER);
    }
}
