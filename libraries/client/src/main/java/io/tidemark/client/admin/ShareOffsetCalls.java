// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.CoordinatorCalls;
import io.tidemark.client.metadata.AnyNodeCalls;
import io.tidemark.client.transfer.follow.CommitChunks;
import io.tidemark.v1.CommitOffsetsRequest;
import io.tidemark.v1.CommitOffsetsResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.GroupServiceGrpc;
import io.tidemark.v1.OffsetToCommit;
import io.tidemark.wire.ErrorMessages;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/** Sets the start offsets of share groups. A delayed call never overwrites a later one from the same instance. Thread-safe. */
final class ShareOffsetCalls {
    private final AnyNodeCalls anyNode;
    private final int timeoutMs;
    private final String committerId = UUID.randomUUID().toString();
    private final AtomicLong attempts = new AtomicLong();

    ShareOffsetCalls(AnyNodeCalls anyNode, int timeoutMs) {
        this.anyNode = anyNode;
        this.timeoutMs = timeoutMs;
    }

    void set(String groupId, CoordinatorCalls coordinator, List<OffsetToCommit> offsets) {
        String what = "set the start offsets of share group " + groupId;
        OlderClusters.refuse(anyNode, timeoutMs, what);
        List<OffsetToCommit> marked = offsets.stream()
                .map(offset -> offset.toBuilder().setShare(offset.getShare()).build())
                .toList();
        boolean isFirst = true;
        for (List<OffsetToCommit> chunk : CommitChunks.of(marked)) {
            AnyNodeCalls.Answer<CommitOffsetsResponse> reply = coordinator.ask(
                    new CoordinatorCalls.Question<>(
                            what,
                            GroupServiceGrpc.getCommitOffsetsMethod(),
                            leaderEpoch -> request(groupId, chunk, leaderEpoch),
                            CommitOffsetsResponse::getError,
                            CommitOffsetsResponse::getCoordinator),
                    timeoutMs);
            CommitOffsetsResponse response = reply.value();
            Outcome ifRefused = isFirst && !reply.isRepetition() ? Outcome.NOT_WRITTEN : Outcome.UNKNOWN;
            check(what, response.getError(), response.getErrorMessage(), ifRefused);
            response.getPartitionsList()
                    .forEach(each -> check(
                            what + " for " + each.getTopic() + "-" + each.getPartition(),
                            each.getError(),
                            each.getErrorMessage(),
                            marked.size() == 1 ? ifRefused : Outcome.UNKNOWN));
            isFirst = false;
        }
    }

    private CommitOffsetsRequest request(String groupId, List<OffsetToCommit> offsets, int leaderEpoch) {
        return CommitOffsetsRequest.newBuilder()
                .setGroupId(groupId)
                .setCommitterId(committerId)
                .setSequence(attempts.incrementAndGet())
                .setCoordinatorEpoch(leaderEpoch)
                .addAllOffsets(offsets)
                .build();
    }

    private static void check(String what, ErrorCode error, String message, Outcome outcome) {
        if (error != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            throw new TidemarkException(error, what + ": " + ErrorMessages.of(error, message), outcome);
        }
    }
}
