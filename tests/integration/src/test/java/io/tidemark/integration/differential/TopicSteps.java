// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Creates, grows, describes and deletes topics. */
final class TopicSteps {
    private static final int TIMEOUT_MS = 30_000;

    private final Client client;
    private final Names names;
    private int barriers;

    TopicSteps(Client client) {
        this.client = client;
        this.names = client.names;
    }

    void setUp() {
        add(names.of("a"), 2, Map.of());
        add(names.of("b"), 2, Map.of());
        awaitChanges();
    }

    void add(String name, int partitions, Map<String, String> configs) {
        CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
        request.topics().add(topic(name, partitions, configs));
        client.ask(request);
    }

    /** Creates a topic of the sequence, and returns its name once it serves. */
    String addAndAwait(String name, int partitions, Map<String, String> configs) {
        add(names.of(name), partitions, configs);
        awaitChanges();
        return names.of(name);
    }

    /**
     * A restarted Kafka gives a topic the configs of a deleted one with the same name, so they are removed first. See "The configs
     * of a recreated topic after a restart" among the allowed differences.
     */
    void remove(String name) {
        if (client.broker.appliesLate()) {
            AlterConfigsRequestData noConfigs = new AlterConfigsRequestData();
            noConfigs
                    .resources()
                    .add(new AlterConfigsRequestData.AlterConfigsResource()
                            .setResourceType(ConfigResource.Type.TOPIC.id())
                            .setResourceName(name));
            client.ask(noConfigs);
        }
        client.ask(new DeleteTopicsRequestData()
                .setTimeoutMs(TIMEOUT_MS)
                .setTopics(List.of(new DeleteTopicState().setName(name))));
        awaitApplied();
    }

    static CreatableTopic topic(String name, int partitions, Map<String, String> configs) {
        CreatableTopic topic =
                new CreatableTopic().setName(name).setNumPartitions(partitions).setReplicationFactor((short) 1);
        new TreeMap<>(configs).forEach((key, value) -> topic.configs()
                .add(new CreatableTopicConfig().setName(key).setValue(value)));
        return topic;
    }

    void tearDown() {
        List<DeleteTopicState> all = describeAll().stream()
                .map(topic -> new DeleteTopicState().setName(topic.name()))
                .toList();
        client.ask(new DeleteTopicsRequestData().setTimeoutMs(TIMEOUT_MS).setTopics(all));
    }

    /**
     * Kafka responds before its broker applies a change, and shows a batch of changes before all its parts have them. It applies
     * batches in order, so a change that was made after another became visible proves that all earlier ones are in effect.
     */
    void awaitApplied() {
        for (int i = 0; i < 2 && client.broker.appliesLate(); i++) {
            double rate = ++barriers;
            client.await("a change is accepted", () -> QuotaSteps.set(client, names.of(QuotaSteps.BARRIER), rate));
            client.await("the change is applied", () -> QuotaSteps.has(client, names.of(QuotaSteps.BARRIER), rate));
        }
    }

    /** Also waits until all partitions serve. */
    void awaitChanges() {
        awaitApplied();
        for (MetadataResponseTopic topic : describeAll()) {
            names.learn(topic.name(), topic.topicId());
            topic.partitions()
                    .forEach(partition -> client.await(
                            "the partition has a leader",
                            () -> DataSteps.offset(
                                            client,
                                            topic.name(),
                                            partition.partitionIndex(),
                                            ListOffsetsRequest.LATEST_TIMESTAMP)
                                    >= 0));
        }
    }

    List<MetadataResponseTopic> describeAll() {
        MetadataResponseData all = client.ask(new MetadataRequestData().setTopics(null));
        return all.topics().stream().filter(topic -> names.isOwn(topic.name())).toList();
    }

    void create(Dice dice) {
        CreateTopicsRequestData request =
                new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS).setValidateOnly(dice.oneIn(5));
        Map<String, String> configs = dice.any(
                Map.of(),
                Map.of("cleanup.policy", "compact", "min.compaction.lag.ms", "86400000"),
                Map.of("message.timestamp.type", "LogAppendTime"),
                Map.of("max.message.bytes", "2000"));
        String name = dice.oneIn(5)
                ? dice.any("", ".", "..", names.of("not valid!"), names.of("x".repeat(241)))
                : names.of(dice.any("a", "b", "c"));
        CreatableTopic topic = topic(name, dice.oneIn(5) ? dice.any(-2, -1, 0, 1) : 2, configs);
        if (dice.oneIn(6)) {
            topic.setReplicationFactor(dice.any(-2, -1, 0, 2).shortValue());
        } else if (dice.oneIn(5)) {
            topic.setNumPartitions(dice.mostly(-1, 1)).setReplicationFactor((short) -1);
            topic.assignments()
                    .add(new CreatableReplicaAssignment()
                            .setPartitionIndex(dice.any(0, 0, 1))
                            .setBrokerIds(AdminSteps.brokers(dice)));
        }
        request.topics().add(topic);
        if (dice.isOdd()) {
            request.topics().add(topic.duplicate());
        }
        client.<CreateTopicsResponseData>call(
                request, client.version(ApiKeys.CREATE_TOPICS), response -> response.topics()
                        .forEach(created -> {
                            if (request.validateOnly()) {
                                created.setTopicId(Uuid.ZERO_UUID);
                            }
                            names.learn(created.name(), created.topicId());
                            if (created.configs() != null) {
                                created.configs().removeIf(config -> !configs.containsKey(config.name()));
                            }
                        }));
        awaitChanges();
    }

    /** Usually creates the topic again, so that producers and groups meet its new incarnation. */
    void delete(Dice dice) {
        if (AclSteps.hasClusterGrant(client, AclOperation.DELETE)) {
            return;
        }
        short version = client.version(ApiKeys.DELETE_TOPICS);
        String name = client.topic();
        int copies = dice.mostly(1, 0, 2);
        DeleteTopicsRequestData request = new DeleteTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
        if (version < 6) {
            request.setTopicNames(Collections.nCopies(copies, name));
        } else {
            DeleteTopicState topic = dice.oneIn(2)
                    ? new DeleteTopicState().setName(name)
                    : new DeleteTopicState().setTopicId(names.id(name));
            request.setTopics(Collections.nCopies(copies, topic));
        }
        expectHidden(name);
        Map<String, String> configs = client.broker.appliesLate() ? ownConfigs(name) : Map.of();
        client.call(request, version);
        if (!configs.isEmpty()) {
            removeAgainIfDeleted(name, configs);
        }
        if (!dice.oneIn(4)) {
            add(name, 2, Map.of());
        }
        awaitChanges();
    }

    private Map<String, String> ownConfigs(String name) {
        Map<String, String> configs = new TreeMap<>();
        client
                .<DescribeConfigsResponseData>ask(new DescribeConfigsRequestData()
                        .setResources(List.of(new DescribeConfigsRequestData.DescribeConfigsResource()
                                .setResourceType(ConfigResource.Type.TOPIC.id())
                                .setResourceName(name)
                                .setConfigurationKeys(null))))
                .results()
                .stream()
                .flatMap(result -> result.configs().stream())
                .filter(config -> config.configSource() == ConfigSource.TOPIC_CONFIG.id())
                .forEach(config -> configs.put(config.name(), config.value()));
        return configs;
    }

    /** A compared deletion may be refused, so {@link #remove} can take the configs out of Kafka's log only afterwards. */
    private void removeAgainIfDeleted(String name, Map<String, String> configs) {
        awaitApplied();
        if (describeAll().stream().noneMatch(topic -> topic.name().equals(name))) {
            add(name, 1, configs);
            awaitApplied();
            remove(name);
        }
    }

    void expectHidden(String name) {
        if (AclSteps.isHidden(client, name)) {
            client.expect("hidden-topic", Map.of("topic", names.describe(names.id(name))));
        }
    }

    void createPartitions(Dice dice) {
        CreatePartitionsRequestData request =
                new CreatePartitionsRequestData().setTimeoutMs(TIMEOUT_MS).setValidateOnly(dice.oneIn(3));
        CreatePartitionsTopic topic = new CreatePartitionsTopic()
                .setName(client.topic())
                .setCount(dice.any(-1, 0, 2, 3, 3, 4))
                .setAssignments(
                        dice.oneIn(3)
                                ? List.of(new CreatePartitionsAssignment().setBrokerIds(AdminSteps.brokers(dice)))
                                : null);
        request.topics().add(topic);
        if (dice.isOdd()) {
            request.topics().add(topic.duplicate());
        }
        client.call(request);
        awaitChanges();
    }

    void metadata(Dice dice) {
        short version = client.version(ApiKeys.METADATA);
        boolean byId = version >= 12 && dice.oneIn(3);
        List<String> wanted = dice.few(client::topic);
        wanted.forEach(this::expectHidden);
        List<MetadataRequestTopic> topics = wanted.stream()
                .map(name -> byId
                        ? new MetadataRequestTopic().setName(null).setTopicId(names.id(name))
                        : new MetadataRequestTopic().setName(name))
                .toList();
        boolean isAll = version == 0 ? topics.isEmpty() : dice.oneIn(5);
        MetadataRequestData request = new MetadataRequestData()
                .setTopics(isAll && version > 0 ? null : topics)
                .setAllowAutoTopicCreation(version < 4 || dice.oneIn(2))
                .setIncludeTopicAuthorizedOperations(version >= 8 && dice.oneIn(3))
                .setIncludeClusterAuthorizedOperations(version >= 8 && version <= 10 && dice.oneIn(3));
        if (request.includeClusterAuthorizedOperations()) {
            client.expect("cluster-operations");
        }
        client.<MetadataResponseData>call(
                request, version, response -> response.topics().removeIf(topic -> isAll && !names.isOwn(topic.name())));
    }

    void describePartitions(Dice dice) {
        List<String> topics = Stream.of(client.topic(), client.topic())
                .map(name -> name.isEmpty() ? names.of("missing") : name)
                .distinct()
                .toList();
        DescribeTopicPartitionsRequestData request = new DescribeTopicPartitionsRequestData()
                .setTopics(topics.stream()
                        .map(name -> new TopicRequest().setName(name))
                        .toList())
                .setResponsePartitionLimit(dice.mostly(dice.any(1, 2, 3, 2_000), 0, -1));
        if (dice.oneIn(3)) {
            request.setCursor(new Cursor()
                    .setTopicName(client.topic())
                    .setPartitionIndex(Math.min(client.partition(), Integer.MAX_VALUE / 2)));
        }
        client.call(request);
    }
}
