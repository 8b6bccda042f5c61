// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.kafka.api.ClientConnection;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.TopicState;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Receives the Kafka clients that come from another cluster. */
final class Arrivals {
    private Arrivals() {}

    /**
     * Refuses a librdkafka connection's first search for a coordinator while clients may arrive. Only that error makes it drop the
     * address of its old coordinator, if the new one has the same node id. It repeats the search within a second.
     */
    static void onFindCoordinator(KafkaCall call, ClusterImage image) {
        Follower client = Follower.of(call);
        if (ClientConnection.of(call).isLibrdkafka()
                && !client.hasResetCoordinator
                && image.rows(MirrorLinks.TABLE).values().stream().anyMatch(Arrivals::bringsClients)) {
            client.hasResetCoordinator = true;
            throw Errors.COORDINATOR_NOT_AVAILABLE.exception("the coordinator may have moved to this cluster; retry");
        }
    }

    /** Removes the leader epochs of promoted topics from a request if they would only mislead this cluster or its client. */
    static void onRequest(KafkaCall call, ApiMessage request, ClusterImage image) {
        if (request instanceof OffsetCommitRequestData commit
                && !ClientConnection.of(call).tracksEpochs()) {
            // Epoch 0 ends at the first fork, so the commit would be lowered, or its next reader would go back there.
            commit.topics().stream()
                    .filter(topic -> isPromoted(image.topic(topic.name())))
                    .flatMap(topic -> topic.partitions().stream())
                    .filter(partition -> partition.committedLeaderEpoch() == 0)
                    .forEach(partition -> partition.setCommittedLeaderEpoch(-1));
        } else if (request instanceof OffsetForLeaderEpochRequestData ends
                && ClientConnection.of(call).isFranzGo()) {
            ends.topics().forEach(topic -> topic.partitions()
                    .forEach(each -> each.setCurrentLeaderEpoch(
                            unfenced(image.topic(topic.topic()), each.partition(), each.currentLeaderEpoch()))));
        } else if (request instanceof ListOffsetsRequestData list
                && ClientConnection.of(call).isFranzGo()) {
            list.topics().forEach(topic -> topic.partitions()
                    .forEach(each -> each.setCurrentLeaderEpoch(
                            unfenced(image.topic(topic.name()), each.partitionIndex(), each.currentLeaderEpoch()))));
        }
    }

    /**
     * A promotion raises the leader epoch twice. After a fenced look-up franz-go keeps its metadata for five seconds, but after a
     * fenced fetch it refreshes that at once and checks its position again. So only its fetch is fenced.
     */
    private static int unfenced(@Nullable TopicImage topic, int partition, int leaderEpoch) {
        return topic != null
                        && isPromoted(topic)
                        && leaderEpoch >= 0
                        && partition >= 0
                        && partition < topic.partitions().size()
                ? Math.max(leaderEpoch, topic.partitions().get(partition).leaderEpoch())
                : leaderEpoch;
    }

    private static boolean isPromoted(@Nullable TopicImage topic) {
        return topic != null
                && topic.status().getForksCount() > 0
                && (topic.state() == TopicState.TOPIC_STATE_WRITABLE
                        || topic.state() == TopicState.TOPIC_STATE_PROMOTING);
    }

    /** After a failover, clients come by a name that has moved. */
    private static boolean bringsClients(MirrorLink link) {
        return link.getPhase() == MirrorPhase.MIRROR_PHASE_FAILING_OVER
                || link.getPhase() == MirrorPhase.MIRROR_PHASE_FAILED_OVER
                || (link.getSpec().getRedirectClients() && !MirrorLinks.isFollowing(link));
    }
}
