// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** One incarnation of a consumer in a {@link Story}, with what its client library would remember. */
final class StoryMember {
    final String name;
    final @Nullable String instanceId;
    final boolean isClassic;
    final Connection connection;

    /** The epochs that it has had, the latest last. */
    final List<Integer> epochs = new ArrayList<>();

    String id = "";
    List<String> topics = List.of();
    List<TopicPartition> owned = List.of();
    List<String> protocols = List.of("range");
    boolean isCooperative;
    int sessionTimeoutMs;
    int rebalanceTimeoutMs;
    Need need = Need.JOIN;

    /** The members that it has to assign partitions to, if it leads the generation. */
    List<String> followers = List.of();

    String protocol = "range";

    /** The request whose response it has not read yet. */
    @Nullable
    ApiMessage waiting;

    short waitingVersion;

    /** What a well-behaved client would send next. */
    enum Need {
        JOIN,
        SYNC,
        HEARTBEAT
    }

    /** The names that begin with {@code a} are static. Both systems' range assignors then order the members by name. */
    StoryMember(String address, String name, boolean isClassic) {
        this.name = name;
        this.instanceId = name.startsWith("a") ? name : null;
        this.isClassic = isClassic;
        this.connection = new Connection(address, name);
    }

    int epoch() {
        return epochs.isEmpty() ? -1 : epochs.get(epochs.size() - 1);
    }

    String waitingAs() {
        return name + (waiting instanceof JoinGroupRequestData ? ":join" : ":sync");
    }

    void learnEpoch(int epoch) {
        if (epoch != epoch()) {
            epochs.add(epoch);
        }
    }

    void forgetMembership() {
        epochs.clear();
        owned = List.of();
        need = Need.JOIN;
    }

    JoinGroupRequestData join(String group) {
        owned = isCooperative ? owned : List.of();
        JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setGroupInstanceId(instanceId)
                .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                .setSessionTimeoutMs(sessionTimeoutMs)
                .setRebalanceTimeoutMs(rebalanceTimeoutMs);
        byte[] metadata = Utils.toArray(ConsumerProtocol.serializeSubscription(new Subscription(topics, null, owned)));
        protocols.forEach(each -> request.protocols()
                .add(new JoinGroupRequestProtocol().setName(each).setMetadata(metadata)));
        return request;
    }

    /** A leader deals the partitions of the topic that all members read. */
    SyncGroupRequestData sync(String group, int partitions) {
        SyncGroupRequestData request = new SyncGroupRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setGroupInstanceId(instanceId)
                .setGenerationId(epoch())
                .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                .setProtocolName(protocol);
        for (int i = 0; i < followers.size(); i++) {
            List<TopicPartition> share = new ArrayList<>();
            for (int partition = i; partition < partitions; partition += followers.size()) {
                share.add(new TopicPartition(topics.get(0), partition));
            }
            request.assignments()
                    .add(new SyncGroupRequestAssignment()
                            .setMemberId(followers.get(i))
                            .setAssignment(Utils.toArray(ConsumerProtocol.serializeAssignment(new Assignment(share)))));
        }
        return request;
    }

    HeartbeatRequestData classicHeartbeat(String group) {
        return new HeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setGroupInstanceId(instanceId)
                .setGenerationId(epoch());
    }

    /** It confirms the partitions that the member was last told to own. */
    ConsumerGroupHeartbeatRequestData heartbeat(String group, Names names) {
        List<ConsumerGroupHeartbeatRequestData.TopicPartitions> partitions = new ArrayList<>();
        owned.stream()
                .collect(Collectors.groupingBy(
                        TopicPartition::topic, Collectors.mapping(TopicPartition::partition, Collectors.toList())))
                .forEach((topic, numbers) -> partitions.add(new ConsumerGroupHeartbeatRequestData.TopicPartitions()
                        .setTopicId(names.id(topic))
                        .setPartitions(numbers)));
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setInstanceId(instanceId)
                .setMemberEpoch(epoch())
                .setTopicPartitions(partitions);
    }

    void own(Collection<TopicPartition> partitions) {
        owned = partitions.stream()
                .sorted(Comparator.comparing(TopicPartition::toString))
                .toList();
    }
}
