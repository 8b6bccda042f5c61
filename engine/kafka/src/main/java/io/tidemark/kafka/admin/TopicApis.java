// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.admin.TopicRequests;
import io.tidemark.kafka.api.Entries;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.control.KafkaTopicConfigs;
import io.tidemark.metadata.control.TopicName;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.CreatePartitionsRequest;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.DeleteTopicRequest;
import io.tidemark.v1.ReplicaList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.protocol.Errors;

/** CreateTopics, DeleteTopics and CreatePartitions. A change is confirmed once this broker's metadata shows it. */
final class TopicApis {
    private static final int DEFAULT = -1;
    private static final int DELETION_DISABLED_VERSION = 3;

    private final AdminCalls calls;
    private final TopicRequests topics;
    private final ConfigDescriptions configs;
    private final int defaultReplicationFactor;

    TopicApis(AdminCalls calls, ConfigDescriptions configs, int defaultReplicationFactor) {
        this.defaultReplicationFactor = defaultReplicationFactor;
        this.calls = calls;
        this.topics = calls.requests().topics();
        this.configs = configs;
    }

    CompletableFuture<CreateTopicsResponseData> create(KafkaCall call, CreateTopicsRequestData request) {
        calls.limitDescriptions(request.topics().size());
        return calls.changeEach(
                        call,
                        request.topics(),
                        CreatableTopic::name,
                        topic -> create(call, topic, request.validateOnly()))
                .thenApply(results -> {
                    CreateTopicsResponseData response = new CreateTopicsResponseData();
                    results.forEach((name, result) -> {
                        CreatableTopicResult entry = result.error() == Errors.NONE
                                ? created(call, request.topics().find(name))
                                : new CreatableTopicResult();
                        response.topics()
                                .add(entry.setName(name)
                                        .setErrorCode(result.code())
                                        .setErrorMessage(result.message()));
                    });
                    return response;
                });
    }

    private CompletionStage<Result> create(KafkaCall call, CreatableTopic topic, boolean validateOnly) {
        // As in Kafka, these come before any other fault: applications ignore the first when they declare their topics.
        String name = Entries.boundedName(topic.name());
        boolean exists = calls.image().topic(name) != null;
        boolean allowed = calls.authorizer().allows(call.context(), Permission.CLUSTER_CREATE, Authorizer.CLUSTER)
                || calls.authorizer().allows(call.context(), Permission.TOPIC_CREATE, name);
        // An existing topic never reaches the engine, so audit mode must log the missing permission here.
        if (exists || !allowed) {
            calls.authorizer().require(call.context(), Permission.TOPIC_CREATE, name);
        }
        if (exists) {
            throw Errors.TOPIC_ALREADY_EXISTS.exception("topic " + name + " already exists");
        } else if (TopicName.problem(name) != null) {
            throw Errors.INVALID_TOPIC_EXCEPTION.exception(TopicName.problem(name));
        }
        return topics.createKafkaTopic(
                        call.context(),
                        creation(topic).setValidateOnly(validateOnly).build())
                .thenApply(done -> Result.of(done.getError(), done.getErrorMessage())
                        .ofAssignment(!topic.assignments().isEmpty()));
    }

    private CreateTopicRequest.Builder creation(CreatableTopic topic) {
        if (!topic.assignments().isEmpty()
                && (topic.numPartitions() != DEFAULT || topic.replicationFactor() != DEFAULT)) {
            throw Errors.INVALID_REQUEST.exception(
                    "with an assignment, the partition count and the replication factor must be -1");
        }
        CreateTopicRequest.Builder request = CreateTopicRequest.newBuilder()
                .setName(Entries.boundedName(topic.name()))
                .setReplicationFactor(
                        count(topic.replicationFactor(), Errors.INVALID_REPLICATION_FACTOR, "replication factor"))
                .setPartitionCount(count(topic.numPartitions(), Errors.INVALID_PARTITIONS, "partition count"));
        if (topic.replicationFactor() == DEFAULT && topic.assignments().isEmpty()) {
            request.setReplicationFactor(Sites.defaultFactor(calls.image(), defaultReplicationFactor));
        }
        for (int partition = 0; partition < topic.assignments().size(); partition++) {
            CreatableReplicaAssignment replicas = topic.assignments().find(partition);
            if (replicas == null) {
                throw Errors.INVALID_REPLICA_ASSIGNMENT.exception("the assignment lacks partition " + partition);
            }
            request.addAssignment(ReplicaList.newBuilder().addAllReplicas(replicas.brokerIds()));
        }
        for (CreatableTopicConfig config : topic.configs()) {
            request.putConfigs(config.name(), KafkaConfigs.required(config.name(), config.value()));
        }
        return request;
    }

    /** Kafka requests the default with -1, and the engine with 0. */
    private static int count(int count, Errors error, String what) {
        if (count < 1 && count != DEFAULT) {
            throw error.exception("the " + what + " must be positive, or -1 for the default");
        }
        return Math.max(0, count);
    }

    private CreatableTopicResult created(KafkaCall call, CreatableTopic topic) {
        CreatableTopicResult result = new CreatableTopicResult();
        UUID topicId = calls.image().topicIds().get(topic.name());
        if (topicId != null) {
            result.setTopicId(KafkaIds.toKafka(topicId));
        }
        if (!calls.authorizer().allows(call.context(), Permission.TOPIC_DESCRIBE_CONFIGS, topic.name())) {
            return result.setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        }
        ClusterCommand.CreateTopic resolved =
                topics.withDefaults(creation(topic).build());
        Map<String, String> stored = KafkaTopicConfigs.stored(KafkaTopicConfigs.forCommand(resolved.configs()));
        for (DescribeConfigsResourceResult config : configs.ofTopic(stored, resolved.replicationFactor(), List.of())) {
            result.configs()
                    .add(new CreatableTopicConfigs()
                            .setName(config.name())
                            .setValue(config.value())
                            .setConfigSource(config.configSource()));
        }
        return result.setNumPartitions(resolved.partitionCount())
                .setReplicationFactor((short) resolved.replicationFactor());
    }

    CompletableFuture<DeleteTopicsResponseData> delete(KafkaCall call, DeleteTopicsRequestData request) {
        List<DeleteTopicState> wanted = new ArrayList<>(request.topics());
        request.topicNames().forEach(name -> wanted.add(new DeleteTopicState().setName(name)));
        ClusterImage before = calls.image();
        return calls.changeEach(call, wanted, topic -> topic, topic -> delete(call, topic))
                .thenApply(results -> {
                    DeleteTopicsResponseData response = new DeleteTopicsResponseData();
                    results.forEach((topic, result) -> response.responses()
                            .add(identify(topic, mayIdentify(topic, result) ? before : ClusterImage.EMPTY)
                                    .setErrorCode(result.code())
                                    .setErrorMessage(result.message())));
                    return response;
                });
    }

    /** An id is denied only to a caller that may describe its topic; to others it is unknown. */
    private static boolean mayIdentify(DeleteTopicState wanted, Result result) {
        return result.error() == Errors.NONE
                || (wanted.name() == null && result.error() == Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    /** The request gives a name or an id. The result has both if the image has the topic. */
    private static DeletableTopicResult identify(DeleteTopicState wanted, ClusterImage image) {
        TopicImage topic = wanted.name() == null
                ? image.topics().get(KafkaIds.fromKafka(wanted.topicId()))
                : image.topic(wanted.name());
        return topic == null
                ? new DeletableTopicResult().setName(wanted.name()).setTopicId(wanted.topicId())
                : new DeletableTopicResult().setName(topic.name()).setTopicId(KafkaIds.toKafka(topic.topicId()));
    }

    private CompletionStage<Result> delete(KafkaCall call, DeleteTopicState topic) {
        boolean byId = topic.name() == null;
        if (byId == topic.topicId().equals(Uuid.ZERO_UUID)) {
            throw Errors.INVALID_REQUEST.exception("give either a topic name or a topic id");
        }
        if (!byId) {
            checkVisibility(call, topic.name());
        }
        DeleteTopicRequest request = DeleteTopicRequest.newBuilder()
                .setName(byId ? "" : topic.name())
                .setTopicId(KafkaIds.toWire(topic.topicId()))
                .build();
        return topics.deleteTopic(call.context(), request).thenApply(done -> {
            Result result = Result.of(done.getError(), done.getErrorMessage());
            if (!topics.deletesTopics() && call.version() >= DELETION_DISABLED_VERSION) {
                result = result.replacing(Errors.INVALID_REQUEST, Errors.TOPIC_DELETION_DISABLED);
            }
            return byId ? result.replacing(Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.UNKNOWN_TOPIC_ID) : result;
        });
    }

    /** As in Kafka, a deletion by name needs DESCRIBE too, and DESCRIBE is enough to learn that the topic is missing. */
    private void checkVisibility(KafkaCall call, String name) {
        Authorizer authorizer = calls.authorizer();
        if (authorizer.allows(call.context(), Permission.TOPIC_DELETE, name)) {
            authorizer.require(call.context(), Permission.TOPIC_DESCRIBE, name);
        } else if (calls.image().topic(name) == null
                && authorizer.allows(call.context(), Permission.TOPIC_DESCRIBE, name)) {
            // Records the denial in the audit log.
            authorizer.check(call.context(), Permission.TOPIC_DELETE, name);
            throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception();
        }
    }

    CompletableFuture<CreatePartitionsResponseData> addPartitions(KafkaCall call, CreatePartitionsRequestData request) {
        return calls.changeEach(
                        call,
                        request.topics(),
                        CreatePartitionsTopic::name,
                        topic -> addPartitions(call, topic, request.validateOnly()))
                .thenApply(results -> {
                    CreatePartitionsResponseData response = new CreatePartitionsResponseData();
                    results.forEach((name, result) -> response.results()
                            .add(new CreatePartitionsTopicResult()
                                    .setName(name)
                                    .setErrorCode(result.code())
                                    .setErrorMessage(result.message())));
                    return response;
                });
    }

    private CompletionStage<Result> addPartitions(KafkaCall call, CreatePartitionsTopic topic, boolean validateOnly) {
        CreatePartitionsRequest.Builder request =
                CreatePartitionsRequest.newBuilder().setTopic(topic.name()).setPartitionCount(topic.count());
        if (topic.assignments() != null) {
            topic.assignments()
                    .forEach(replicas ->
                            request.addAssignment(ReplicaList.newBuilder().addAllReplicas(replicas.brokerIds())));
        }
        TopicImage before = calls.image().topic(topic.name());
        boolean isAssignedGrowth = request.getAssignmentCount() > 0
                && before != null
                && topic.count() > before.partitions().size();
        return topics.createPartitions(call.context(), request.build(), validateOnly)
                .thenApply(done -> {
                    Result result = Result.of(done.getError(), done.getErrorMessage())
                            .ofAssignment(request.getAssignmentCount() > 0);
                    return isAssignedGrowth
                            ? result.replacing(Errors.INVALID_PARTITIONS, Errors.INVALID_REPLICA_ASSIGNMENT)
                            : result;
                });
    }
}
