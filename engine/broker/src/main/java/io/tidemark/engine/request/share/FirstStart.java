// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_OFFSET_NOT_AVAILABLE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;

import io.tidemark.engine.group.share.ShareSettings.Start;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.request.OffsetRequests;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.transaction.Results;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.Isolation;
import io.tidemark.v1.ListOffsetsPartition;
import io.tidemark.v1.ListOffsetsRequest;
import io.tidemark.v1.ListedOffset;
import io.tidemark.v1.OffsetSpec;
import io.tidemark.v1.ShareStartCheck;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TransactionCall;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Finds where a group starts in a partition that it has no state for. That offset is final, and this broker may not have heard yet of
 * a config that the user has just set, so a start that skips records is confirmed first. Without a quorum the other brokers confirm it,
 * because the one that reported a change as done has it in its metadata.
 */
final class FirstStart {
    private final ShareParts parts;
    private final PeerCalls peers;
    private final ShareId id;
    private final Attempts attempts;
    private Step step = Step.NONE;
    private Start start = Start.EARLIEST;
    private OptionalLong offset = OptionalLong.empty();

    /** Whether the offset is the high watermark of a leader that reports no latest offset. It counts only without a quorum. */
    private boolean isEstimate;

    /** Metadata with this index has every config that was set before the first fetch; -1 until that is known. */
    private long currentIndex = -1;

    private enum Step {
        NONE,
        LOOK_UP,
        ESTIMATE,
        ASK_QUORUM,
        ASK_BROKERS,
        CATCH_UP
    }

    FirstStart(ShareParts parts, PeerCalls peers, ShareId id, Attempts attempts) {
        this.parts = parts;
        this.peers = peers;
        this.id = id;
        this.attempts = attempts;
    }

    /** The coordinator has no state. */
    void require() {
        step = Step.LOOK_UP;
    }

    /** Empty unless it was required. Valid once {@link #proceed} returns false. */
    OptionalLong offset() {
        return offset;
    }

    /** Starts the next step, unless it waits for metadata. Returns false if none is left. */
    boolean proceed(int leaderEpoch) {
        if (step == Step.CATCH_UP && parts.image().index() >= currentIndex) {
            step = isEstimate || hasChanged() ? Step.LOOK_UP : Step.NONE;
        }
        switch (step) {
            case LOOK_UP -> lookUp(leaderEpoch);
            case ESTIMATE -> estimate(leaderEpoch);
            case ASK_QUORUM -> askQuorum();
            case ASK_BROKERS -> askBrokers();
            case NONE, CATCH_UP -> {}
        }
        return step != Step.NONE;
    }

    private boolean hasChanged() {
        return !parts.settingsOf(id.groupId()).start().equals(start);
    }

    private void lookUp(int leaderEpoch) {
        start = parts.settingsOf(id.groupId()).start();
        isEstimate = false;
        Consumer<List<ListedOffset>> done = attempts.start(found -> {
            boolean isComplete = found.stream().allMatch(each -> each.getError() == ERROR_CODE_UNSPECIFIED);
            offset = found.stream()
                    .mapToLong(ListedOffset::getOffset)
                    .filter(each -> each >= 0)
                    .min();
            if (isComplete && offset.isPresent()) {
                step = start.equals(Start.EARLIEST) ? Step.NONE : currentIndex < 0 ? Step.ASK_QUORUM : Step.CATCH_UP;
            } else if (mayEstimate()
                    && found.stream().anyMatch(each -> each.getError() == ERROR_CODE_OFFSET_NOT_AVAILABLE)) {
                step = Step.ESTIMATE;
            }
            return step != Step.LOOK_UP;
        });
        new OffsetRequests(parts.path())
                .list(
                        RequestContext.LOCAL,
                        request(leaderEpoch),
                        ShareParts.responder(
                                response -> done.accept(response.getPartitionsList()),
                                refusal -> done.accept(List.of())));
    }

    private ListOffsetsRequest request(int leaderEpoch) {
        ListOffsetsPartition.Builder wanted = ListOffsetsPartition.newBuilder()
                .setTopicId(WireIds.toWire(id.key().topicId()))
                .setPartition(id.key().partition())
                .setCurrentLeaderEpoch(leaderEpoch)
                .setIsolation(Isolation.ISOLATION_READ_UNCOMMITTED);
        ListOffsetsRequest.Builder request = ListOffsetsRequest.newBuilder();
        if (start.equals(Start.EARLIEST)) {
            request.addPartitions(wanted.setSpec(OffsetSpec.OFFSET_SPEC_EARLIEST));
        } else {
            // The end comes first, so that it does not skip a record which arrives during the search by time.
            request.addPartitions(wanted.setSpec(OffsetSpec.OFFSET_SPEC_LATEST).build());
            if (!start.equals(Start.LATEST)) {
                long timeMs = Math.max(0, parts.clock().wallMs() - start.ageMs());
                request.addPartitions(
                        wanted.setSpec(OffsetSpec.OFFSET_SPEC_TIMESTAMP).setTimestampMs(timeMs));
            }
        }
        return request.build();
    }

    /** A high watermark is never above the latest offset, so it skips nothing more. In a mirror it can be, because of the cut. */
    private boolean mayEstimate() {
        TopicImage topic = parts.image().topics().get(id.key().topicId());
        return start.equals(Start.LATEST)
                && currentIndex < 0
                && topic != null
                && topic.state() != TopicState.TOPIC_STATE_MIRROR;
    }

    private void estimate(int leaderEpoch) {
        step = Step.LOOK_UP;
        Consumer<OptionalLong> done = attempts.start(found -> {
            offset = found;
            isEstimate = true;
            step = found.isPresent() ? Step.ASK_QUORUM : Step.LOOK_UP;
            return found.isPresent();
        });
        parts.path()
                .directory()
                .shardFor(id.key())
                .deliver(id.key(), rejection -> done.accept(OptionalLong.empty()), (host, nowMs) -> {
                    ReplicaState state = host.state();
                    boolean leads = state.role() == ReplicaState.Role.LEADER && state.leaderEpoch() == leaderEpoch;
                    done.accept(leads ? OptionalLong.of(state.highWatermark()) : OptionalLong.empty());
                });
    }

    private void askQuorum() {
        step = Step.ASK_BROKERS;
        parts.barrier().await(attempts.start(index -> {
            currentIndex = index;
            step = index < 0 ? Step.ASK_BROKERS : Step.CATCH_UP;
            return index >= 0;
        }));
    }

    /** Fenced brokers count too, since this broker may not have heard of their return. */
    private void askBrokers() {
        ClusterImage image = parts.image();
        if (hasChanged()) {
            step = Step.LOOK_UP;
            return;
        }
        step = Step.ASK_QUORUM;
        Consumer<Boolean> done = attempts.start(isConfirmed -> {
            step = isConfirmed ? Step.NONE : Step.ASK_QUORUM;
            return isConfirmed;
        });
        TransactionCall call = TransactionCall.newBuilder()
                .setShareStart(ShareStartCheck.newBuilder()
                        .setGroupId(id.groupId())
                        .setMetadataIndex(image.index())
                        .setAgeMs(start.ageMs()))
                .build();
        Set<Integer> missing = ConcurrentHashMap.newKeySet();
        missing.addAll(image.brokers().keySet());
        for (int brokerId : image.brokers().keySet()) {
            peers.send(brokerId, call, result -> {
                if (!Results.isOk(result) || (missing.remove(brokerId) && missing.isEmpty())) {
                    done.accept(Results.isOk(result));
                }
            });
        }
    }
}
