// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.engine.request.Permission;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.kafka.listener.Subjects.Subject;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.TopicImage;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.jspecify.annotations.Nullable;

/** The {@link Subjects} of the requests whose result holds only in the cluster that takes the writes. */
final class RequestSubjects {
    private RequestSubjects() {}

    /** Null for the APIs of producers and group members, and for those about this cluster's brokers, replicas and users. */
    static @Nullable Reader of(ApiKeys key) {
        return switch (key) {
            case LIST_OFFSETS -> (body, version, image) -> listOffsets((ListOffsetsRequestData) body);
            case DESCRIBE_TOPIC_PARTITIONS ->
                (body, version, image) -> describeTopics((DescribeTopicPartitionsRequestData) body);
            case DESCRIBE_PRODUCERS -> (body, version, image) -> describeProducers((DescribeProducersRequestData) body);
            case CREATE_TOPICS -> (body, version, image) -> createTopics((CreateTopicsRequestData) body);
            case CREATE_PARTITIONS -> (body, version, image) -> createPartitions((CreatePartitionsRequestData) body);
            case DELETE_TOPICS -> (body, version, image) -> deleteTopics((DeleteTopicsRequestData) body, image);
            case DELETE_RECORDS -> (body, version, image) -> deleteRecords((DeleteRecordsRequestData) body);
            case DESCRIBE_CONFIGS -> (body, version, image) -> describeConfigs((DescribeConfigsRequestData) body);
            case ALTER_CONFIGS -> (body, version, image) -> alterConfigs((AlterConfigsRequestData) body);
            case INCREMENTAL_ALTER_CONFIGS ->
                (body, version, image) -> alterConfigs((IncrementalAlterConfigsRequestData) body);
            case OFFSET_COMMIT -> (body, version, image) -> commit((OffsetCommitRequestData) body);
            case OFFSET_FETCH -> (body, version, image) -> fetchOffsets((OffsetFetchRequestData) body, version);
            case DESCRIBE_GROUPS, CONSUMER_GROUP_DESCRIBE, SHARE_GROUP_DESCRIBE ->
                (body, version, image) -> describeGroups(body);
            case DESCRIBE_SHARE_GROUP_OFFSETS ->
                (body, version, image) -> shareOffsets((DescribeShareGroupOffsetsRequestData) body);
            case DELETE_GROUPS -> (body, version, image) -> deleteGroups((DeleteGroupsRequestData) body);
            case OFFSET_DELETE,
                    TXN_OFFSET_COMMIT,
                    ALTER_SHARE_GROUP_OFFSETS,
                    DELETE_SHARE_GROUP_OFFSETS,
                    WRITE_TXN_MARKERS ->
                (body, version, image) -> Subjects.whole(changedTopics(body).map(RequestSubjects::described));
            case LIST_GROUPS, LIST_TRANSACTIONS, DESCRIBE_TRANSACTIONS ->
                (body, version, image) -> Subjects.whole(Stream.of(Subject.CLUSTER));
            case INIT_PRODUCER_ID ->
                (body, version, image) -> Subjects.whole(Stream.of(
                        ((InitProducerIdRequestData) body).transactionalId() == null
                                ? Subject.LOCAL
                                : Subject.CLUSTER));
            default -> null;
        };
    }

    @FunctionalInterface
    interface Reader {
        Subjects read(ApiMessage request, short version, ClusterImage image);
    }

    private static Subject described(String topic) {
        return Subject.topic(topic, Permission.TOPIC_DESCRIBE);
    }

    private static Subjects listOffsets(ListOffsetsRequestData request) {
        return Subjects.each(
                request.topics(),
                topic -> described(topic.name()),
                ListOffsetsResponseData.class,
                (response, topic, code, message) -> response.topics()
                        .add(new ListOffsetsResponseData.ListOffsetsTopicResponse()
                                .setName(topic.name())
                                .setPartitions(topic.partitions().stream()
                                        .map(each -> new ListOffsetsResponseData.ListOffsetsPartitionResponse()
                                                .setPartitionIndex(each.partitionIndex())
                                                .setErrorCode(code))
                                        .toList())));
    }

    private static Subjects describeTopics(DescribeTopicPartitionsRequestData request) {
        if (request.topics().isEmpty()) {
            return Subjects.whole(Stream.of(Subject.LOCAL));
        }
        return Subjects.each(
                request.topics(),
                topic -> described(topic.name()),
                DescribeTopicPartitionsResponseData.class,
                (response, topic, code, message) -> response.topics()
                        .add(new DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic()
                                .setName(topic.name())
                                .setErrorCode(code)));
    }

    private static Subjects describeProducers(DescribeProducersRequestData request) {
        return Subjects.each(
                request.topics(),
                topic -> described(topic.name()),
                DescribeProducersResponseData.class,
                (response, topic, code, message) -> response.topics()
                        .add(new DescribeProducersResponseData.TopicResponse()
                                .setName(topic.name())
                                .setPartitions(topic.partitionIndexes().stream()
                                        .map(index -> new DescribeProducersResponseData.PartitionResponse()
                                                .setPartitionIndex(index)
                                                .setErrorCode(code))
                                        .toList())));
    }

    private static Subjects createTopics(CreateTopicsRequestData request) {
        return Subjects.each(
                request.topics(),
                topic -> Subject.topic(topic.name(), Permission.TOPIC_CREATE),
                CreateTopicsResponseData.class,
                (response, topic, code, message) -> response.topics()
                        .add(new CreateTopicsResponseData.CreatableTopicResult()
                                .setName(topic.name())
                                .setErrorCode(code)
                                .setErrorMessage(message)));
    }

    private static Subjects createPartitions(CreatePartitionsRequestData request) {
        return Subjects.each(
                request.topics(),
                topic -> Subject.topic(topic.name(), Permission.TOPIC_ALTER),
                CreatePartitionsResponseData.class,
                (response, topic, code, message) -> response.results()
                        .add(new CreatePartitionsResponseData.CreatePartitionsTopicResult()
                                .setName(topic.name())
                                .setErrorCode(code)
                                .setErrorMessage(message)));
    }

    private static Subjects deleteTopics(DeleteTopicsRequestData request, ClusterImage image) {
        if (request.topics().isEmpty()) {
            return Subjects.each(
                    request.topicNames(),
                    name -> Subject.topic(name, Permission.TOPIC_DELETE),
                    DeleteTopicsResponseData.class,
                    (response, name, code, message) -> response.responses()
                            .add(new DeleteTopicsResponseData.DeletableTopicResult()
                                    .setName(name)
                                    .setErrorCode(code)
                                    .setErrorMessage(message)));
        }
        return Subjects.each(
                request.topics(),
                topic -> {
                    TopicImage byId = image.topics().get(KafkaIds.fromKafka(topic.topicId()));
                    String name = byId == null ? topic.name() : byId.name();
                    return name == null ? Subject.LOCAL : Subject.topic(name, Permission.TOPIC_DELETE);
                },
                DeleteTopicsResponseData.class,
                (response, topic, code, message) -> response.responses()
                        .add(new DeleteTopicsResponseData.DeletableTopicResult()
                                .setName(topic.name())
                                .setTopicId(topic.topicId())
                                .setErrorCode(code)
                                .setErrorMessage(message)));
    }

    private static Subjects deleteRecords(DeleteRecordsRequestData request) {
        return Subjects.each(
                request.topics(),
                topic -> Subject.topic(topic.name(), Permission.TOPIC_DELETE),
                DeleteRecordsResponseData.class,
                (response, topic, code, message) -> {
                    var result = new DeleteRecordsResponseData.DeleteRecordsTopicResult().setName(topic.name());
                    topic.partitions().forEach(each -> result.partitions()
                            .add(new DeleteRecordsResponseData.DeleteRecordsPartitionResult()
                                    .setPartitionIndex(each.partitionIndex())
                                    .setLowWatermark(-1)
                                    .setErrorCode(code)));
                    response.topics().add(result);
                });
    }

    /** Any broker serves a group's configs, but only its coordinator knows its topics. */
    private static Subject configured(byte type, String name, Permission onTopic) {
        return switch (ConfigResource.Type.forId(type)) {
            case TOPIC -> Subject.topic(name, onTopic);
            case GROUP -> Subject.CLUSTER;
            default -> Subject.LOCAL;
        };
    }

    private static Subjects describeConfigs(DescribeConfigsRequestData request) {
        return Subjects.each(
                request.resources(),
                each -> configured(each.resourceType(), each.resourceName(), Permission.TOPIC_DESCRIBE_CONFIGS),
                DescribeConfigsResponseData.class,
                (response, each, code, message) -> response.results()
                        .add(new DescribeConfigsResponseData.DescribeConfigsResult()
                                .setResourceType(each.resourceType())
                                .setResourceName(each.resourceName())
                                .setErrorCode(code)
                                .setErrorMessage(message)));
    }

    private static Subjects alterConfigs(AlterConfigsRequestData request) {
        return Subjects.each(
                request.resources(),
                each -> configured(each.resourceType(), each.resourceName(), Permission.TOPIC_ALTER_CONFIGS),
                AlterConfigsResponseData.class,
                (response, each, code, message) -> response.responses()
                        .add(new AlterConfigsResponseData.AlterConfigsResourceResponse()
                                .setResourceType(each.resourceType())
                                .setResourceName(each.resourceName())
                                .setErrorCode(code)
                                .setErrorMessage(message)));
    }

    private static Subjects alterConfigs(IncrementalAlterConfigsRequestData request) {
        return Subjects.each(
                request.resources(),
                each -> configured(each.resourceType(), each.resourceName(), Permission.TOPIC_ALTER_CONFIGS),
                IncrementalAlterConfigsResponseData.class,
                (response, each, code, message) -> response.responses()
                        .add(new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                                .setResourceType(each.resourceType())
                                .setResourceName(each.resourceName())
                                .setErrorCode(code)
                                .setErrorMessage(message)));
    }

    private static Subjects commit(OffsetCommitRequestData request) {
        return Subjects.each(
                request.topics(),
                topic -> described(topic.name()),
                OffsetCommitResponseData.class,
                (response, topic, code, message) -> response.topics()
                        .add(new OffsetCommitResponseData.OffsetCommitResponseTopic()
                                .setName(topic.name())
                                .setPartitions(topic.partitions().stream()
                                        .map(each -> new OffsetCommitResponseData.OffsetCommitResponsePartition()
                                                .setPartitionIndex(each.partitionIndex())
                                                .setErrorCode(code))
                                        .toList())));
    }

    /** The error is the group's, because Java's admin client silently omits a partition that has one. */
    private static Subjects fetchOffsets(OffsetFetchRequestData request, short version) {
        if (version < OffsetFetchRequest.BATCH_MIN_VERSION) {
            return Subjects.whole(
                    request.topics() == null
                            ? Stream.of(Subject.group(request.groupId()))
                            : request.topics().stream().map(topic -> described(topic.name())));
        }
        return Subjects.eachOfMany(
                request.groups(),
                group -> group.topics() == null
                        ? List.of(Subject.group(group.groupId()))
                        : group.topics().stream()
                                .map(topic -> described(topic.name()))
                                .toList(),
                OffsetFetchResponseData.class,
                (response, group, code, message) -> response.groups()
                        .add(new OffsetFetchResponseData.OffsetFetchResponseGroup()
                                .setGroupId(group.groupId())
                                .setErrorCode(code)));
    }

    private static Subjects describeGroups(ApiMessage body) {
        if (body instanceof DescribeGroupsRequestData request) {
            return Subjects.each(
                    request.groups(),
                    Subject::group,
                    DescribeGroupsResponseData.class,
                    (response, id, code, message) -> response.groups()
                            .add(new DescribeGroupsResponseData.DescribedGroup()
                                    .setGroupId(id)
                                    .setErrorCode(code)));
        } else if (body instanceof ConsumerGroupDescribeRequestData request) {
            return Subjects.each(
                    request.groupIds(),
                    Subject::group,
                    ConsumerGroupDescribeResponseData.class,
                    (response, id, code, message) -> response.groups()
                            .add(new ConsumerGroupDescribeResponseData.DescribedGroup()
                                    .setGroupId(id)
                                    .setErrorCode(code)
                                    .setErrorMessage(message)));
        }
        return Subjects.each(
                ((ShareGroupDescribeRequestData) body).groupIds(),
                Subject::group,
                ShareGroupDescribeResponseData.class,
                (response, id, code, message) -> response.groups()
                        .add(new ShareGroupDescribeResponseData.DescribedGroup()
                                .setGroupId(id)
                                .setErrorCode(code)
                                .setErrorMessage(message)));
    }

    private static Subjects shareOffsets(DescribeShareGroupOffsetsRequestData request) {
        return Subjects.eachOfMany(
                request.groups(),
                group -> group.topics() == null
                        ? List.of(Subject.group(group.groupId()))
                        : group.topics().stream()
                                .map(topic -> described(topic.topicName()))
                                .toList(),
                DescribeShareGroupOffsetsResponseData.class,
                (response, group, code, message) -> response.groups()
                        .add(new DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup()
                                .setGroupId(group.groupId())
                                .setErrorCode(code)
                                .setErrorMessage(message)));
    }

    private static Subjects deleteGroups(DeleteGroupsRequestData request) {
        return Subjects.each(
                request.groupsNames(),
                Subject::group,
                DeleteGroupsResponseData.class,
                (response, id, code, message) -> response.results()
                        .add(new DeleteGroupsResponseData.DeletableGroupResult()
                                .setGroupId(id)
                                .setErrorCode(code)));
    }

    private static Stream<String> changedTopics(ApiMessage body) {
        if (body instanceof OffsetDeleteRequestData request) {
            return request.topics().stream().map(topic -> topic.name());
        } else if (body instanceof TxnOffsetCommitRequestData request) {
            return request.topics().stream().map(topic -> topic.name());
        } else if (body instanceof AlterShareGroupOffsetsRequestData request) {
            return request.topics().stream().map(topic -> topic.topicName());
        } else if (body instanceof DeleteShareGroupOffsetsRequestData request) {
            return request.topics().stream().map(topic -> topic.topicName());
        }
        return ((WriteTxnMarkersRequestData) body)
                .markers().stream().flatMap(marker -> marker.topics().stream()).map(topic -> topic.name());
    }
}
