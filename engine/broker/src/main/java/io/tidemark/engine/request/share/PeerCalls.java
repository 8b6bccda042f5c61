// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_GROUP_MAX_SIZE_REACHED;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_GROUP_NOT_FOUND;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_RECORD_STATE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_LEADER_OR_FOLLOWER;

import io.tidemark.engine.group.CommittedOffset;
import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.GroupRequest;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.transaction.Results;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.OpenedShareState;
import io.tidemark.v1.ShareStartCheck;
import io.tidemark.v1.ShareStateCall;
import io.tidemark.v1.TransactionCall;
import io.tidemark.v1.TransactionResult;
import io.tidemark.wire.ShareStates;
import java.util.function.Consumer;

/** Sends the calls of share groups to the brokers that serve them, which may be this one, and serves those of other brokers. */
final class PeerCalls {
    static final TransactionResult UNREACHABLE = Results.failed(
            ERROR_CODE_COORDINATOR_NOT_AVAILABLE, "the broker that must serve the call is not available");

    private final ShareParts parts;
    private final Consumer<ShareStateCall> resume;
    private long lastSequence;

    /** {@code resume} runs on the share thread. */
    PeerCalls(ShareParts parts, Consumer<ShareStateCall> resume) {
        this.parts = parts;
        this.resume = resume;
        // A restart raises the leader epoch, which alone orders the calls. The clock only adds a margin.
        this.lastSequence = parts.clock().wallMs() << 10;
    }

    /** Rises across all partitions, so that a state that is opened again fences the delayed calls from before. */
    long nextSequence() {
        return ++lastSequence;
    }

    /** The broker id of the group's coordinator, or {@link PartitionImage#NO_LEADER}. */
    int coordinatorOf(String groupId) {
        PartitionKey key = parts.groups().partitionOf(groupId);
        PartitionImage partition = key == null ? null : parts.image().partition(key);
        return partition == null ? PartitionImage.NO_LEADER : partition.leader();
    }

    /** The result comes at most once, on any thread. */
    void send(int brokerId, TransactionCall call, Consumer<TransactionResult> done) {
        BrokerImage broker = parts.image().brokers().get(brokerId);
        if (broker == null) {
            done.accept(UNREACHABLE);
        } else if (brokerId == parts.brokerId()) {
            serve(call, done);
        } else {
            parts.peers().send(broker, call, done);
        }
    }

    /** May be called on any thread. */
    void serve(TransactionCall call, Consumer<TransactionResult> done) {
        ShareStateCall change = call.getShareState();
        if (parts.image().index() < 0) {
            done.accept(UNREACHABLE);
        } else if (call.hasShareStart()) {
            done.accept(agrees(call.getShareStart()) ? Results.DONE : UNREACHABLE);
        } else if (call.hasShareResume()) {
            parts.thread().execute(() -> resume.accept(call.getShareResume()));
            done.accept(Results.DONE);
        } else if (call.hasDeadLetters()) {
            parts.produce()
                    .produce(
                            RequestContext.LOCAL,
                            call.getDeadLetters(),
                            () -> {},
                            response -> done.accept(Results.failed(response.getError(), response.getErrorMessage())));
        } else if (WireIds.fromWire(change.getTopicId()) == null
                || change.getStartOffset() < 0
                || ShareStates.problem(change.getStartOffset(), change.getState()) != null) {
            done.accept(Results.failed(ERROR_CODE_INVALID_REQUEST, "the share group's state is malformed"));
        } else {
            parts.groups()
                    .request(
                            change.getUser(),
                            new GroupRequest.ShareStateChange(change),
                            reply -> done.accept(resultOf(change, reply)));
        }
    }

    private boolean agrees(ShareStartCheck check) {
        return parts.image().index() <= check.getMetadataIndex()
                || parts.settingsOf(check.getGroupId()).start().ageMs() == check.getAgeMs();
    }

    private static TransactionResult resultOf(ShareStateCall call, GroupReply reply) {
        if (reply instanceof GroupReply.Failed failed) {
            return switch (failed.error()) {
                case FENCED_MEMBER_EPOCH ->
                    Results.failed(ERROR_CODE_NOT_LEADER_OR_FOLLOWER, "a later leader has taken over the partition");
                case PARTITION_NOT_OWNED ->
                    Results.failed(ERROR_CODE_INVALID_RECORD_STATE, "the group's offset was reset or deleted");
                case GROUP_NOT_FOUND -> Results.failed(ERROR_CODE_GROUP_NOT_FOUND, failed.message());
                case STATE_LIMIT_REACHED, INVALID_REQUEST ->
                    Results.failed(
                            ERROR_CODE_GROUP_MAX_SIZE_REACHED,
                            "the coordinator has no room for the group's state; delete unused groups or raise its heap");
                default -> UNREACHABLE;
            };
        }
        CommittedOffset offset = reply instanceof GroupReply.Described described
                ? described.groups().get(0).offsets().get(ShareSessions.keyOf(call.getTopicId(), call.getPartition()))
                : null;
        return offset == null || offset.share() == null
                ? Results.DONE
                : TransactionResult.newBuilder()
                        .setShareState(OpenedShareState.newBuilder()
                                .setStartOffset(offset.offset())
                                .setState(offset.share()))
                        .build();
    }
}
