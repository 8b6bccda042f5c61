// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.group;

import static io.tidemark.engine.request.RejectedRequestException.invalid;

import io.tidemark.engine.group.Assignors;
import io.tidemark.engine.group.KafkaGroupRequest;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.PartitionRef;
import io.tidemark.v1.CommitOffsetsRequest;
import io.tidemark.v1.ConsumerHeartbeatRequest;
import io.tidemark.v1.TopicPartitions;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Rejects malformed group requests before they reach a coordinator. */
final class GroupValidation {
    private static final int PROTOCOL_MAX_BYTES = 65_536;
    private static final int REPEATED_MAX = 1_000;
    private static final int PROTOCOLS_MAX = 32;
    private static final int LEAVING_MAX = 10_000;

    private GroupValidation() {}

    static void checkId(String field, String id) {
        if (id.isEmpty()) {
            throw invalid("INVALID_ID", field + " must not be empty");
        }
        checkLength(field, id);
    }

    static void check(ConsumerHeartbeatRequest request) {
        checkId("member_id", request.getMemberId());
        checkLength("instance_id", request.getInstanceId());
        checkLength("rack", request.getRack());
        if (request.getMemberEpoch() < 0 || request.getMaxWaitMs() < 0 || request.getRebalanceTimeoutMs() < 0) {
            throw invalid("INVALID_NUMBER", "member_epoch, max_wait_ms and rebalance_timeout_ms must not be negative");
        }
        if (!Assignors.isKnown(request.getAssignor())) {
            throw invalid("UNKNOWN_ASSIGNOR", "assignor must be uniform, range or empty");
        }
        ControlLimits.check(request.getProtocolBytes().size(), PROTOCOL_MAX_BYTES, "protocol_bytes");
        ControlLimits.check(request.getTopicsCount(), ControlLimits.ENTRIES_MAX, "topics");
    }

    static void check(CommitOffsetsRequest request) {
        checkLength("committer_id", request.getCommitterId());
        ControlLimits.check(request.getOffsetsCount(), ControlLimits.ENTRIES_MAX, "partitions");
    }

    /** A listed partition takes one byte of the request, but the response repeats its topic name and commit metadata. */
    static void check(List<TopicPartitions> topics) {
        topics.forEach(topic -> checkLength("topic", topic.getTopic()));
        long listed =
                topics.stream().mapToLong(TopicPartitions::getPartitionsCount).sum();
        ControlLimits.check(listed, ControlLimits.ENTRIES_MAX, "partitions");
        long distinct = topics.stream()
                .flatMap(topic -> topic.getPartitionsList().stream()
                        .map(number -> new PartitionRef(topic.getTopic(), topic.getTopicId(), number)))
                .distinct()
                .count();
        ControlLimits.check(listed - distinct, REPEATED_MAX, "repeated partitions");
    }

    static void check(KafkaGroupRequest request) {
        if (request instanceof KafkaGroupRequest.Join join) {
            checkLength("the instance id", join.member().instanceId());
            checkLength("the protocol type", join.protocolType());
            ControlLimits.check(join.member().protocols().size(), PROTOCOLS_MAX, "protocols");
            join.member().protocols().forEach(protocol -> checkLength("a protocol name", protocol.name()));
        } else if (request instanceof KafkaGroupRequest.ConsumerHeartbeat heartbeat) {
            checkId("the member id", heartbeat.caller().memberId());
            checkLength("the instance id", heartbeat.caller().instanceId());
            checkLength(
                    "the rack", Objects.requireNonNullElse(heartbeat.update().rack(), ""));
        } else if (request instanceof KafkaGroupRequest.ShareHeartbeat heartbeat) {
            check(heartbeat);
        } else if (request instanceof KafkaGroupRequest.RemoveMembers remove) {
            ControlLimits.check(remove.members().size(), LEAVING_MAX, "members");
        }
    }

    private static void check(KafkaGroupRequest.ShareHeartbeat request) {
        checkId("the member id", request.memberId());
        checkLength("the rack", Objects.requireNonNullElse(request.update().rack(), ""));
        Set<String> topics = Objects.requireNonNullElse(request.update().topicNames(), Set.of());
        ControlLimits.check(topics.size(), ControlLimits.ENTRIES_MAX, "topics");
        if (request.memberEpoch() < -1) {
            throw invalid("INVALID_NUMBER", "the member epoch must be at least -1");
        } else if (request.memberEpoch() == 0 && topics.isEmpty()) {
            throw invalid("NO_SUBSCRIPTION", "a joining member must subscribe to a topic");
        }
    }

    static void checkLength(String field, String text) {
        if (text.length() > ControlLimits.NAME_MAX_CHARS) {
            throw invalid("INVALID_ID", field + " must have at most " + ControlLimits.NAME_MAX_CHARS + " characters");
        }
    }
}
