// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.group;

import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.KafkaGroupRequest;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.v1.ShareHeartbeatRequest;
import io.tidemark.v1.ShareHeartbeatResponse;
import java.util.Objects;
import java.util.TreeSet;

/** Converts the heartbeats of a native share consumer. */
final class ShareHeartbeats {
    private ShareHeartbeats() {}

    static KafkaGroupRequest.ShareHeartbeat toRequest(
            RequestContext context, ShareHeartbeatRequest request, int maxMembers) {
        GroupValidation.checkLength("client_id", request.getClientId());
        KafkaGroupRequest.MemberUpdate update = new KafkaGroupRequest.MemberUpdate(
                request.getClientId(),
                "/" + context.host(),
                request.getRack(),
                -1,
                new TreeSet<>(request.getTopicsList()),
                null,
                null);
        return new KafkaGroupRequest.ShareHeartbeat(
                request.getGroupId(), request.getMemberId(), request.getMemberEpoch(), update, maxMembers);
    }

    static ShareHeartbeatResponse.Builder toResponse(GroupReply reply, GroupWire wire) {
        ShareHeartbeatResponse.Builder response = ShareHeartbeatResponse.newBuilder();
        if (reply instanceof GroupReply.Reconciled member) {
            return response.setMemberEpoch(member.memberEpoch())
                    .addAllAssignment(
                            wire.partitions(Objects.requireNonNullElse(member.assignment(), new TreeSet<>())));
        }
        GroupWire.Outcome outcome = GroupWire.outcome(reply);
        return response.setError(outcome.error()).setErrorMessage(outcome.message());
    }
}
