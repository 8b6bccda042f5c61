// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.group;

import static io.tidemark.kafka.group.MemberFields.identity;

import com.google.protobuf.ByteString;
import io.tidemark.engine.group.ClassicMember;
import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.KafkaGroupRequest;
import io.tidemark.engine.request.group.KafkaGroupRequests;
import io.tidemark.kafka.api.KafkaCall;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/** JoinGroup, SyncGroup, Heartbeat and LeaveGroup. */
final class ClassicApis {
    private static final int ID_PREFIX_CODE_POINTS = 200;
    private static final int CONFIRMED_ID_VERSION = 4;
    private static final int SKIP_ASSIGNMENT_VERSION = 9;
    private static final int BATCHED_LEAVE_VERSION = 3;
    private static final int NAMED_PROTOCOL_VERSION = 5;

    private final KafkaGroupRequests groups;

    ClassicApis(KafkaGroupRequests groups) {
        this.groups = groups;
    }

    CompletableFuture<JoinGroupResponseData> join(KafkaCall call, JoinGroupRequestData request) {
        ClassicMember member = new ClassicMember(
                Objects.requireNonNullElse(request.groupInstanceId(), ""),
                call.context().clientId(),
                MemberFields.clientHost(call.context()),
                request.sessionTimeoutMs(),
                request.rebalanceTimeoutMs() < 0 ? request.sessionTimeoutMs() : request.rebalanceTimeoutMs(),
                request.protocols().stream()
                        .map(protocol ->
                                new ClassicMember.Protocol(protocol.name(), ByteString.copyFrom(protocol.metadata())))
                        .toList());
        String memberId = request.memberId();
        KafkaGroupRequest join = new KafkaGroupRequest.Join(
                request.groupId(),
                memberId,
                newMemberId(member),
                request.protocolType(),
                member,
                call.version() >= CONFIRMED_ID_VERSION,
                call.version() >= SKIP_ASSIGNMENT_VERSION);
        return submitWaiting(call, join).thenApplyAsync(outcome -> joined(outcome, memberId), call.responseExecutor());
    }

    /** Client-side assignors sort by member id, so it starts with the client's own name, as in Kafka. */
    private static String newMemberId(ClassicMember member) {
        StringBuilder id = new StringBuilder();
        (member.instanceId().isEmpty() ? member.clientId() : member.instanceId())
                .codePoints()
                .limit(ID_PREFIX_CODE_POINTS)
                .forEach(id::appendCodePoint);
        return id + "-" + UUID.randomUUID();
    }

    private static JoinGroupResponseData joined(Outcome outcome, String memberId) {
        JoinGroupResponseData response =
                new JoinGroupResponseData().setErrorCode(outcome.code()).setMemberId(memberId);
        if (outcome.reply() instanceof GroupReply.MemberIdRequired offer) {
            response.setErrorCode(Errors.MEMBER_ID_REQUIRED.code()).setMemberId(offer.memberId());
        } else if (outcome.reply() instanceof GroupReply.Joined joined) {
            response.setMemberId(joined.memberId())
                    .setGenerationId(joined.generation())
                    .setProtocolType(joined.protocolType())
                    .setProtocolName(joined.protocolName())
                    .setLeader(joined.leaderId())
                    .setSkipAssignment(joined.skipAssignment());
            joined.members().forEach((id, member) -> response.members()
                    .add(new JoinGroupResponseMember()
                            .setMemberId(id)
                            .setGroupInstanceId(MemberFields.nullIfEmpty(member.instanceId()))
                            .setMetadata(member.metadata(joined.protocolName()).toByteArray())));
        }
        return response;
    }

    CompletableFuture<SyncGroupResponseData> sync(KafkaCall call, SyncGroupRequestData request) {
        if (call.version() >= NAMED_PROTOCOL_VERSION
                && (request.protocolType() == null || request.protocolName() == null)) {
            throw Errors.INCONSISTENT_GROUP_PROTOCOL.exception(
                    "this version of SyncGroup must name the protocol and its type");
        }
        Map<String, ByteString> assignments = new HashMap<>();
        request.assignments()
                .forEach(entry -> assignments.put(entry.memberId(), ByteString.copyFrom(entry.assignment())));
        KafkaGroupRequest sync = new KafkaGroupRequest.Sync(
                request.groupId(),
                identity(request.memberId(), request.groupInstanceId(), request.generationId()),
                request.protocolType(),
                request.protocolName(),
                assignments);
        return submitWaiting(call, sync).thenApplyAsync(ClassicApis::synced, call.responseExecutor());
    }

    private static SyncGroupResponseData synced(Outcome outcome) {
        if (outcome.reply() instanceof GroupReply.Synced synced) {
            return new SyncGroupResponseData()
                    .setProtocolType(synced.protocolType())
                    .setProtocolName(synced.protocolName())
                    .setAssignment(synced.assignment().toByteArray());
        }
        return new SyncGroupResponseData()
                .setErrorCode(outcome.code(Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.REBALANCE_IN_PROGRESS));
    }

    /** Older clients fail on COORDINATOR_LOAD_IN_PROGRESS. Like Kafka, report success: loading restarts all sessions. */
    CompletableFuture<HeartbeatResponseData> heartbeat(KafkaCall call, HeartbeatRequestData request) {
        KafkaGroupRequest heartbeat = new KafkaGroupRequest.ClassicHeartbeat(
                request.groupId(), identity(request.memberId(), request.groupInstanceId(), request.generationId()));
        return submit(call, heartbeat).thenApply(outcome -> new HeartbeatResponseData()
                .setErrorCode(outcome.code(Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.NONE)));
    }

    CompletableFuture<LeaveGroupResponseData> leave(KafkaCall call, LeaveGroupRequestData request) {
        boolean isBatched = call.version() >= BATCHED_LEAVE_VERSION;
        List<MemberIdentity> members =
                isBatched ? request.members() : List.of(new MemberIdentity().setMemberId(request.memberId()));
        KafkaGroupRequest remove = new KafkaGroupRequest.RemoveMembers(
                request.groupId(),
                members.stream()
                        .map(member -> identity(member.memberId(), member.groupInstanceId(), -1))
                        .toList());
        return submit(call, remove).thenApply(outcome -> {
            LeaveGroupResponseData response = new LeaveGroupResponseData().setErrorCode(outcome.code());
            if (!(outcome.reply() instanceof GroupReply.PerMember done)) {
                return response;
            } else if (!isBatched) {
                return response.setErrorCode(Outcome.error(done.errors().get(0)).code());
            }
            for (int i = 0; i < members.size(); i++) {
                response.members()
                        .add(new MemberResponse()
                                .setMemberId(members.get(i).memberId())
                                .setGroupInstanceId(members.get(i).groupInstanceId())
                                .setErrorCode(
                                        Outcome.error(done.errors().get(i)).code()));
            }
            return response;
        });
    }

    /** The request may wait for other members, who need the frame's memory to be heard. The coordinator has its own budget. */
    private CompletableFuture<Outcome> submitWaiting(KafkaCall call, KafkaGroupRequest request) {
        CompletableFuture<Outcome> outcome = submit(call, request);
        call.overlap();
        return outcome;
    }

    private CompletableFuture<Outcome> submit(KafkaCall call, KafkaGroupRequest request) {
        return Outcome.of(request.groupId(), () -> groups.submit(call.context(), request));
    }
}
