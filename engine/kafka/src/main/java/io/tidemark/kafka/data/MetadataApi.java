// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.broker.KafkaSettings;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.TopicAccess;
import io.tidemark.engine.runtime.PartitionDirectory;
import io.tidemark.kafka.api.AuthorizedOperations;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaEndpoints;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.metadata.control.TopicName;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.wire.ReservedNames;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** Metadata, from this broker's image. Thread-safe. */
final class MetadataApi {

    private final Supplier<ClusterImage> images;
    private final PartitionDirectory directory;
    private final Authorizer authorizer;
    private final KafkaEndpoints endpoints;
    private final AutoCreation autoCreation;

    MetadataApi(BrokerContext broker, KafkaSettings settings, KafkaEndpoints endpoints) {
        this.images = broker.dataPath().image();
        this.authorizer = broker.dataPath().authorizer();
        this.directory = broker.dataPath().directory();
        this.endpoints = endpoints;
        this.autoCreation = new AutoCreation(
                broker.admin(), settings.autoCreateTopics(), KafkaSettings.defaultReplicationFactor(broker.config()));
    }

    CompletableFuture<MetadataResponseData> metadata(KafkaCall call, MetadataRequestData request) {
        if (!request.allowAutoTopicCreation() || request.topics() == null) {
            return CompletableFuture.completedFuture(new Description(call, request).build());
        }
        List<String> names = request.topics().stream()
                .map(MetadataRequestTopic::name)
                .filter(Objects::nonNull)
                .toList();
        CompletableFuture<?> creation = autoCreation.createMissing(call.context(), names);
        return creation.isDone()
                ? CompletableFuture.completedFuture(new Description(call, request).build())
                : creation.thenApplyAsync(created -> new Description(call, request).build(), call.responseExecutor());
    }

    /** One response, from one image. */
    private final class Description {
        private final KafkaCall call;
        private final MetadataRequestData request;
        private final ClusterImage image = images.get();
        private final MetadataResponseData response = new MetadataResponseData();
        private final Set<Integer> live = new HashSet<>();

        Description(KafkaCall call, MetadataRequestData request) {
            this.call = call;
            this.request = request;
        }

        MetadataResponseData build() {
            KafkaEndpoints offered =
                    directory.hasWithdrawnFromAll() ? endpoints.of(call).withoutSelf() : endpoints.of(call);
            for (Node node : offered.live(image)) {
                live.add(node.id());
                response.brokers()
                        .add(new MetadataResponseBroker()
                                .setNodeId(node.id())
                                .setHost(node.host())
                                .setPort(node.port())
                                .setRack(node.rack()));
            }
            names().forEach(name -> response.topics().add(topic(name)));
            if (request.includeClusterAuthorizedOperations()) {
                response.setClusterAuthorizedOperations(operations(Permission.Resource.CLUSTER, Authorizer.CLUSTER));
            }
            return response.setClusterId(image.clusterId()).setControllerId(offered.controllerId(image));
        }

        /** The distinct topics to describe. Unknown ids go straight into the response. */
        private Collection<String> names() {
            if (listsAll()) {
                // Clients match their patterns against this list, and not all of them skip internal topics.
                return image.topicIds().keySet().stream()
                        .filter(name -> !isDiscarded(Objects.requireNonNull(image.topic(name))))
                        .filter(this::isVisible)
                        .toList();
            }
            Set<String> names = new LinkedHashSet<>();
            for (MetadataRequestTopic wanted : request.topics()) {
                if (wanted.name() != null && wanted.topicId().equals(Uuid.ZERO_UUID)) {
                    names.add(wanted.name());
                    continue;
                }
                TopicImage topic = image.topics().get(KafkaIds.fromKafka(wanted.topicId()));
                if (topic != null && !topic.isDeleted() && isVisible(topic.name())) {
                    names.add(topic.name());
                } else {
                    if (topic != null && !topic.isDeleted()) {
                        // Records the denial in the audit log.
                        authorizer.check(call.context(), Permission.TOPIC_DESCRIBE, topic.name());
                    }
                    response.topics()
                            .add(new MetadataResponseTopic()
                                    .setName(call.version() >= 12 ? null : "")
                                    .setTopicId(wanted.topicId())
                                    .setErrorCode(Errors.UNKNOWN_TOPIC_ID.code()));
                }
            }
            return names;
        }

        private boolean isDiscarded(TopicImage topic) {
            return ReservedNames.isDiscarded(topic.name(), Uuids.toBytes(topic.topicId()), topic.status());
        }

        private boolean listsAll() {
            return request.topics() == null
                    || (call.version() == 0 && request.topics().isEmpty());
        }

        private boolean isVisible(String topic) {
            return authorizer.allows(call.context(), Permission.TOPIC_DESCRIBE, topic);
        }

        private MetadataResponseTopic topic(String name) {
            MetadataResponseTopic described =
                    new MetadataResponseTopic().setName(name).setIsInternal(TopicAccess.isInternal(name));
            if (!listsAll() && authorizer.check(call.context(), Permission.TOPIC_DESCRIBE, name) != null) {
                return described.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            }
            // For unknown topics too, as in Kafka: kafka-python cannot parse the default of the field.
            if (request.includeTopicAuthorizedOperations()) {
                described.setTopicAuthorizedOperations(operations(Permission.Resource.TOPIC, name));
            }
            TopicImage topic = image.topic(name);
            if (topic == null) {
                return described.setErrorCode(absence(name).code());
            }
            for (PartitionImage partition : topic.partitions()) {
                PartitionKey key =
                        new PartitionKey(topic.topicId(), described.partitions().size());
                // A client that is given no leader waits and may ask this broker again. A wrong one redirects it.
                int leader = directory.likelyLeader(key, partition.leader());
                described.partitions().add(partition(partition, leader).setPartitionIndex(key.partition()));
            }
            return described.setTopicId(KafkaIds.toKafka(topic.topicId()));
        }

        private Errors absence(String name) {
            if (request.allowAutoTopicCreation() && autoCreation.isDenied(call.context(), name)) {
                return Errors.TOPIC_AUTHORIZATION_FAILED;
            }
            return TopicName.problem(name) == null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.INVALID_TOPIC_EXCEPTION;
        }

        private MetadataResponsePartition partition(PartitionImage partition, int leader) {
            boolean reachable = live.contains(leader);
            List<Integer> replicas = listed(partition.replicas());
            Errors error = replicas.size() < partition.replicas().size() ? Errors.REPLICA_NOT_AVAILABLE : Errors.NONE;
            return new MetadataResponsePartition()
                    .setErrorCode((reachable ? error : Errors.LEADER_NOT_AVAILABLE).code())
                    .setLeaderId(reachable ? leader : PartitionImage.NO_LEADER)
                    .setLeaderEpoch(partition.leaderEpoch())
                    .setReplicaNodes(replicas)
                    .setIsrNodes(listed(partition.isr()))
                    .setOfflineReplicas(partition.replicas().stream()
                            .filter(id -> !live.contains(id))
                            .toList());
        }

        /** Clients of version 0 look up every replica among the response's brokers. */
        private List<Integer> listed(List<Integer> replicas) {
            return call.version() == 0
                    ? replicas.stream().filter(live::contains).toList()
                    : replicas;
        }

        private int operations(Permission.Resource kind, String resource) {
            return AuthorizedOperations.of(authorizer, call.context(), kind, resource);
        }
    }
}
