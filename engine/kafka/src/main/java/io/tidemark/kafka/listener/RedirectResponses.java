// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.kafka.listener.Destinations.Site;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SiteMoves;
import io.tidemark.v1.MirrorRedirect;
import io.tidemark.v1.RedirectBroker;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** The responses of a {@link Redirection}. Those that are passed in are changed in place. */
final class RedirectResponses {
    private RedirectResponses() {}

    static String explain(Site site) {
        RedirectBroker first = site.brokers().get(0);
        return "a mirror has moved the topic to cluster " + site.clusterId() + " at " + first.getHost() + ":"
                + first.getPort() + "; continue there";
    }

    /**
     * Gives every node the address of one of the site's brokers. The partitions keep their leader ids, which is all that Java's admin
     * client takes from them.
     */
    static MetadataResponseData redirect(MetadataResponseData response, Site site) {
        SortedMap<Integer, RedirectBroker> nodes = new TreeMap<>();
        response.brokers().forEach(local -> nodes.put(local.nodeId(), site.inPlaceOf(local.nodeId())));
        site.brokers().forEach(broker -> nodes.put(broker.getBrokerId(), broker));
        var brokers = new MetadataResponseData.MetadataResponseBrokerCollection();
        nodes.forEach((id, broker) -> brokers.add(new MetadataResponseData.MetadataResponseBroker()
                .setNodeId(id)
                .setHost(broker.getHost())
                .setPort(broker.getPort())));
        return response.setBrokers(brokers).setClusterId(site.clusterId());
    }

    /**
     * Reports leader epoch 0 for the topics that the listener's clients leave. librdkafka ignores every epoch below one that it has seen,
     * and a copy's may exceed its source's. Without any epoch, consumers would not check for a fork.
     */
    static void hideEpochs(MetadataResponseData response, ClusterImage image, String listener) {
        for (var topic : response.topics()) {
            MirrorRedirect redirect = topic.partitions().isEmpty() ? null : SiteMoves.destination(image, topic.name());
            if (redirect != null && !SiteMoves.brokers(redirect, listener).isEmpty()) {
                topic.partitions().forEach(partition -> partition.setLeaderEpoch(0));
            }
        }
    }

    /** Makes a client that has asked for stable offsets ask again. */
    static OffsetFetchResponseData withhold(OffsetFetchResponseData response) {
        short unstable = Errors.UNSTABLE_OFFSET_COMMIT.code();
        for (var topic : response.topics()) {
            topic.partitions().forEach(each -> each.setCommittedOffset(-1).setErrorCode(unstable));
        }
        for (var group : response.groups()) {
            for (var topic : group.topics()) {
                topic.partitions().forEach(each -> each.setCommittedOffset(-1).setErrorCode(unstable));
            }
        }
        return response;
    }

    /** Makes the client ask for the leaders again. */
    static void hideLeaders(MetadataResponseData response) {
        response.topics().forEach(topic -> topic.partitions()
                .forEach(partition -> partition.setLeaderId(-1).setErrorCode(Errors.LEADER_NOT_AVAILABLE.code())));
    }

    static FindCoordinatorResponseData redirect(FindCoordinatorResponseData response, Site site) {
        for (var coordinator : response.coordinators()) {
            if (coordinator.errorCode() == Errors.NONE.code()) {
                RedirectBroker broker = site.inPlaceOf(coordinator.nodeId());
                coordinator.setHost(broker.getHost()).setPort(broker.getPort());
            }
        }
        if (response.coordinators().isEmpty() && response.errorCode() == Errors.NONE.code()) {
            RedirectBroker broker = site.inPlaceOf(response.nodeId());
            response.setHost(broker.getHost()).setPort(broker.getPort());
        }
        return response;
    }

    /** Without hints, which would lead to this cluster's leaders. Errors that the other cluster would return too stay. */
    static ProduceResponseData refuse(ProduceResponseData response, Site site) {
        String message = explain(site);
        for (var topic : response.responses()) {
            for (var partition : topic.partitionResponses()) {
                Errors error = Errors.forCode(partition.errorCode());
                if (error == Errors.NONE
                        || error == Errors.POLICY_VIOLATION
                        || error == Errors.NOT_LEADER_OR_FOLLOWER
                        || error == Errors.UNKNOWN_TOPIC_OR_PARTITION) {
                    partition
                            .setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code())
                            .setErrorMessage(message)
                            .setBaseOffset(-1)
                            .setCurrentLeader(new ProduceResponseData.LeaderIdAndEpoch());
                    // Only once, so that a response cannot be much larger than its request.
                    message = null;
                }
            }
        }
        return response.setNodeEndpoints(new ProduceResponseData.NodeEndpointCollection());
    }

    /** Gives every node the address of one of the site's brokers. In epoch 0, the hint changes no partition's leader id. */
    static ProduceResponseData hint(ProduceResponseData refusal, Set<Integer> nodeIds, Site site) {
        for (int id : nodeIds) {
            RedirectBroker broker = site.inPlaceOf(id);
            refusal.nodeEndpoints()
                    .add(new ProduceResponseData.NodeEndpoint()
                            .setNodeId(id)
                            .setHost(broker.getHost())
                            .setPort(broker.getPort()));
        }
        int anyId = nodeIds.iterator().next();
        refusal.responses().forEach(topic -> topic.partitionResponses().stream()
                .filter(partition -> partition.errorCode() == Errors.NOT_LEADER_OR_FOLLOWER.code())
                .forEach(partition ->
                        partition.currentLeader().setLeaderId(anyId).setLeaderEpoch(0)));
        return refusal;
    }

    /** The same for a refused fetch. */
    static FetchResponseData hint(FetchResponseData refusal, Set<Integer> nodeIds, Site site) {
        for (int id : nodeIds) {
            RedirectBroker broker = site.inPlaceOf(id);
            refusal.nodeEndpoints()
                    .add(new FetchResponseData.NodeEndpoint()
                            .setNodeId(id)
                            .setHost(broker.getHost())
                            .setPort(broker.getPort()));
        }
        int anyId = nodeIds.iterator().next();
        refusal.responses().forEach(topic -> topic.partitions()
                .forEach(partition ->
                        partition.currentLeader().setLeaderId(anyId).setLeaderEpoch(0)));
        return refusal;
    }

    static FetchResponseData refuse(FetchRequestData request) {
        FetchResponseData response = new FetchResponseData();
        for (var topic : request.topics()) {
            var refused = new FetchResponseData.FetchableTopicResponse()
                    .setTopic(topic.topic())
                    .setTopicId(topic.topicId());
            topic.partitions().forEach(wanted -> refused.partitions()
                    .add(new FetchResponseData.PartitionData()
                            .setPartitionIndex(wanted.partition())
                            .setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code())
                            .setHighWatermark(-1)
                            .setRecords(MemoryRecords.EMPTY)));
            response.responses().add(refused);
        }
        return response;
    }
}
