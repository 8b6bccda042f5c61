// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.resource.ResourceType;

/** Provokes each allowed difference of the admin and security APIs once. */
final class KnownAdminDifferences {

    private static final byte LITERAL = 3;
    private static final byte ALLOW = 3;

    private final Client client;
    private final TopicSteps topics;
    private final AclSteps acls;
    private final UserSteps users;

    KnownAdminDifferences(Client client, TopicSteps topics, AclSteps acls, UserSteps users) {
        this.client = client;
        this.topics = topics;
        this.acls = acls;
        this.users = users;
    }

    void admin() {
        String a = client.tag(Client.UNDONE, client.names.of("a"));
        client.expect("empty-name");
        client.call(describe(""));
        client.expect("last-cursor");
        client.call(describe(a, client.names.of("b"))
                .setResponsePartitionLimit(1)
                .setCursor(new DescribeTopicPartitionsRequestData.Cursor()
                        .setTopicName(a)
                        .setPartitionIndex(Integer.MAX_VALUE)));
        client.expect("cluster-operations");
        client.call(new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true));
        client.expect("cluster-operations");
        client.call(new MetadataRequestData().setIncludeClusterAuthorizedOperations(true), (short) 10);

        client.expect("malformed-acl");
        client.call(new CreateAclsRequestData().setCreations(List.of(acl(ResourceType.TOPIC, a, AclOperation.ANY))));

        acls.create(List.of(
                acl(ResourceType.DELEGATION_TOKEN, a, AclOperation.DESCRIBE),
                acl(ResourceType.TOPIC, a, AclOperation.READ).setHost("name.invalid")));
        topics.awaitApplied();
        acls.tearDown();

        String user = client.names.of("u2");
        client.expect("both-mechanisms");
        client.call(new AlterUserScramCredentialsRequestData()
                .setUpsertions(List.of(UserSteps.credential(user, (byte) 1), UserSteps.credential(user, (byte) 2))));
    }

    private static DescribeTopicPartitionsRequestData describe(String... names) {
        return new DescribeTopicPartitionsRequestData()
                .setTopics(Stream.of(names)
                        .map(name -> new DescribeTopicPartitionsRequestData.TopicRequest().setName(name))
                        .toList());
    }

    private AclCreation acl(ResourceType type, String name, AclOperation operation) {
        return new AclCreation()
                .setResourceType(type.code())
                .setResourceName(name)
                .setResourcePatternType(LITERAL)
                .setPrincipal("User:" + client.names.of("u1"))
                .setHost("*")
                .setOperation(operation.code())
                .setPermissionType(ALLOW);
    }

    /** The user first has no access to the topic, and then only what Kafka derives from ACLs on the cluster. */
    void security() {
        String topic = topics.addAndAwait("secret", 1, client.tag(Client.UNDONE, Map.of()));
        String group = client.names.of("secret");
        var member = new ConsumerGroupHeartbeatRequestData().setGroupId(group).setMemberId("c");
        client.ask(member.duplicate()
                .setRebalanceTimeoutMs(600_000)
                .setSubscribedTopicNames(List.of(client.names.of("missing")))
                .setTopicPartitions(List.of()));
        var byId = new DeleteTopicsRequestData()
                .setTimeoutMs(30_000)
                .setTopics(List.of(new DeleteTopicState().setTopicId(client.names.id(topic))));
        users.asFirstUser(() -> {
            new DataSteps(client).fetch(DataSteps.read(client, topic, 0, 0), (short) 13);
            topics.expectHidden(topic);
            client.call(
                    new MetadataRequestData()
                            .setTopics(List.of(
                                    new MetadataRequestTopic().setName(null).setTopicId(client.names.id(topic)))),
                    (short) 12);
            topics.expectHidden(topic);
            client.call(byId, (short) 6);

            grant(Stream.of(AclOperation.DESCRIBE, AclOperation.DELETE, AclOperation.CLUSTER_ACTION)
                    .map(operation -> acl(ResourceType.CLUSTER, "kafka-cluster", operation))
                    .toList());
            client.expect("cluster-grant");
            client.<ListGroupsResponseData>call(new ListGroupsRequestData(), (short) 0, response -> response.groups()
                    .removeIf(each -> !each.groupId().equals(group)));
            var epochEnd = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
            epochEnd.topics()
                    .add(new OffsetForLeaderTopic()
                            .setTopic(topic)
                            .setPartitions(List.of(new OffsetForLeaderPartition())));
            client.expect("cluster-grant");
            client.call(epochEnd);
            client.expect("cluster-grant");
            client.call(new DeleteTopicsRequestData().setTimeoutMs(30_000).setTopicNames(List.of(topic)), (short) 5);

            grant(List.of(acl(ResourceType.GROUP, group, AclOperation.ALL)));
            GroupSteps.expectHiddenSubscriptions(client, List.of(group));
            client.call(new ConsumerGroupDescribeRequestData()
                    .setGroupIds(List.of(group))
                    .setIncludeAuthorizedOperations(true));
        });
        client.ask(member.setMemberEpoch(-1));
        client.ask(new DeleteGroupsRequestData().setGroupsNames(List.of(group)));
        acls.tearDown();
        topics.remove(topic);
    }

    private void grant(List<AclCreation> granted) {
        acls.remember(granted);
        client.ask(new CreateAclsRequestData().setCreations(granted));
        topics.awaitApplied();
    }
}
