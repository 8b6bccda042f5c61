// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_AUTHORIZED;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_OVERLOADED;

import com.google.protobuf.ByteString;
import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.request.share.ShareConnection;
import io.tidemark.engine.request.share.ShareRequests;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaEndpoints;
import io.tidemark.kafka.api.KafkaErrors;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.kafka.api.StoredBatches;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.ShareFetchResponse;
import io.tidemark.v1.ShareFetchedPartition;
import io.tidemark.v1.SharePartitionRequest;
import io.tidemark.v1.TopicPartitions;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** ShareFetch and ShareAcknowledge (KIP-932, KIP-1206, KIP-1222). Thread-safe. */
final class ShareFetchApis {
    private static final int RESPONSE_MAX_BYTES = 8 << 20;
    private static final byte RECORD_LIMIT_MODE = 1;
    private static final long PAUSE_MS = 100;

    private final ShareRequests shares;
    private final DataPath path;
    private final KafkaEndpoints endpoints;

    private record Sessions(ShareConnection connection) implements KafkaCall.ConnectionState {
        @Override
        public void close() {
            connection.close();
        }
    }

    ShareFetchApis(BrokerContext broker, KafkaEndpoints endpoints) {
        this.shares = broker.groups().part(ShareRequests.class);
        this.path = broker.dataPath();
        this.endpoints = endpoints;
    }

    CompletableFuture<ShareFetchResponseData> fetch(KafkaCall call, ShareFetchRequestData request) {
        if (request.isRenewAck()
                && (request.maxBytes() | request.minBytes() | request.maxRecords() | request.maxWaitMs()) != 0) {
            return CompletableFuture.completedFuture(new ShareFetchResponseData()
                    .setErrorCode(Errors.INVALID_REQUEST.code())
                    .setErrorMessage(
                            "a fetch that renews locks must set MaxBytes, MinBytes, MaxRecords and MaxWaitMs to 0"));
        }
        ShareFetchRequest.Builder fetch = session(request.groupId(), request.memberId(), request.shareSessionEpoch())
                .setMaxWaitMs(Math.max(0, Math.min(ShareRequests.WAIT_MAX_MS, request.maxWaitMs())))
                .setMaxBytes(Math.max(1, Math.min(RESPONSE_MAX_BYTES, request.maxBytes())))
                .setMaxRecords(Math.max(0, request.maxRecords()))
                .setExactMaxRecords(request.shareAcquireMode() == RECORD_LIMIT_MODE);
        for (var topic : request.topics()) {
            for (var wanted : topic.partitions()) {
                SharePartitionRequest.Builder partition = partition(topic.topicId(), wanted.partitionIndex());
                wanted.acknowledgementBatches()
                        .forEach(batch -> ShareAcknowledgements.add(
                                partition,
                                batch.firstOffset(),
                                batch.lastOffset(),
                                batch.acknowledgeTypes(),
                                request.isRenewAck()));
                fetch.addPartitions(partition);
            }
        }
        request.forgottenTopicsData()
                .forEach(topic -> fetch.addForgotten(TopicPartitions.newBuilder()
                        .setTopicId(toWire(topic.topicId()))
                        .addAllPartitions(topic.partitions())));
        return send(call, fetch.build()).thenApply(response -> toFetch(call, response));
    }

    CompletableFuture<ShareAcknowledgeResponseData> acknowledge(KafkaCall call, ShareAcknowledgeRequestData request) {
        ShareFetchRequest.Builder fetch = session(request.groupId(), request.memberId(), request.shareSessionEpoch())
                .setOnlyAcknowledge(true);
        for (var topic : request.topics()) {
            for (var wanted : topic.partitions()) {
                SharePartitionRequest.Builder partition = partition(topic.topicId(), wanted.partitionIndex());
                wanted.acknowledgementBatches()
                        .forEach(batch -> ShareAcknowledgements.add(
                                partition,
                                batch.firstOffset(),
                                batch.lastOffset(),
                                batch.acknowledgeTypes(),
                                request.isRenewAck()));
                fetch.addPartitions(partition);
            }
        }
        return send(call, fetch.build()).thenApply(response -> toAcknowledge(call, response));
    }

    private static ShareFetchRequest.Builder session(@Nullable String groupId, @Nullable String memberId, int epoch) {
        return ShareFetchRequest.newBuilder()
                .setGroupId(Objects.requireNonNullElse(groupId, ""))
                .setMemberId(Objects.requireNonNullElse(memberId, ""))
                .setSessionEpoch(epoch);
    }

    private static SharePartitionRequest.Builder partition(Uuid topicId, int partition) {
        return SharePartitionRequest.newBuilder().setTopicId(toWire(topicId)).setPartition(partition);
    }

    /** The zero id is an unknown topic here. */
    private static ByteString toWire(Uuid topicId) {
        return WireIds.toWire(KafkaIds.fromKafka(topicId));
    }

    private CompletableFuture<ShareFetchResponse> send(KafkaCall call, ShareFetchRequest request) {
        Sessions sessions = call.connectionState(Sessions.class, () -> new Sessions(shares.connect()));
        CompletableFuture<ShareFetchResponse> response = new CompletableFuture<>();
        call.onEnd(shares.fetch(call.context(), sessions.connection(), request, response::complete)::close);
        // Clients repeat a refused request at once.
        return response.thenCompose(
                result -> result.getError() == ERROR_CODE_OVERLOADED || result.getError() == ERROR_CODE_NOT_AUTHORIZED
                        ? Calls.after(call, PAUSE_MS).thenApply(paused -> result)
                        : CompletableFuture.completedFuture(result));
    }

    /** An overloaded broker has not advanced the session's epoch, so the client must open a new session. */
    private static short requestError(ErrorCode code) {
        return (code == ERROR_CODE_OVERLOADED
                        ? Errors.SHARE_SESSION_LIMIT_REACHED
                        : KafkaErrors.of(code, Permission.Resource.GROUP))
                .code();
    }

    private ShareFetchResponseData toFetch(KafkaCall call, ShareFetchResponse fetched) {
        ShareFetchResponseData response = new ShareFetchResponseData()
                .setErrorCode(requestError(fetched.getError()))
                .setErrorMessage(nullIfEmpty(fetched.getErrorMessage()))
                .setThrottleTimeMs(fetched.getThrottleTimeMs())
                .setAcquisitionLockTimeoutMs(fetched.getLockDurationMs());
        for (ShareFetchedPartition result : fetched.getPartitionsList()) {
            var partition = new ShareFetchResponseData.PartitionData()
                    .setPartitionIndex(result.getPartition())
                    .setErrorCode(fetchError(call, result).code())
                    .setErrorMessage(nullIfEmpty(result.getErrorMessage()))
                    .setAcknowledgeErrorCode(
                            error(call, result, result.getAcknowledgeError()).code())
                    .setAcknowledgeErrorMessage(nullIfEmpty(result.getAcknowledgeErrorMessage()))
                    .setRecords(new StoredBatches(result.getBatches()));
            result.getAcquiredList().forEach(range -> partition
                    .acquiredRecords()
                    .add(new ShareFetchResponseData.AcquiredRecords()
                            .setFirstOffset(range.getFirstOffset())
                            .setLastOffset(range.getEndOffset() - 1)
                            .setDeliveryCount((short) range.getDeliveryCount())));
            if (result.hasCurrentLeader()) {
                Node leader = leaderOf(call, result);
                partition
                        .currentLeader()
                        .setLeaderId(leader == null ? -1 : leader.id())
                        .setLeaderEpoch(
                                leader == null ? -1 : result.getCurrentLeader().getLeaderEpoch());
                if (leader != null && response.nodeEndpoints().find(leader.id()) == null) {
                    response.nodeEndpoints()
                            .add(new ShareFetchResponseData.NodeEndpoint()
                                    .setNodeId(leader.id())
                                    .setHost(leader.host())
                                    .setPort(leader.port())
                                    .setRack(leader.rack()));
                }
            }
            Uuid topicId = KafkaIds.toKafka(result.getTopicId());
            if (response.responses().find(topicId) == null) {
                response.responses().add(new ShareFetchableTopicResponse().setTopicId(topicId));
            }
            response.responses().find(topicId).partitions().add(partition);
        }
        return response;
    }

    private ShareAcknowledgeResponseData toAcknowledge(KafkaCall call, ShareFetchResponse acknowledged) {
        ShareAcknowledgeResponseData response = new ShareAcknowledgeResponseData()
                .setErrorCode(requestError(acknowledged.getError()))
                .setErrorMessage(nullIfEmpty(acknowledged.getErrorMessage()))
                .setAcquisitionLockTimeoutMs(acknowledged.getLockDurationMs());
        for (ShareFetchedPartition result : acknowledged.getPartitionsList()) {
            var partition = new ShareAcknowledgeResponseData.PartitionData()
                    .setPartitionIndex(result.getPartition())
                    .setErrorCode(
                            error(call, result, result.getAcknowledgeError()).code())
                    .setErrorMessage(nullIfEmpty(result.getAcknowledgeErrorMessage()));
            if (result.hasCurrentLeader()) {
                Node leader = leaderOf(call, result);
                partition
                        .currentLeader()
                        .setLeaderId(leader == null ? -1 : leader.id())
                        .setLeaderEpoch(
                                leader == null ? -1 : result.getCurrentLeader().getLeaderEpoch());
                if (leader != null && response.nodeEndpoints().find(leader.id()) == null) {
                    response.nodeEndpoints()
                            .add(new ShareAcknowledgeResponseData.NodeEndpoint()
                                    .setNodeId(leader.id())
                                    .setHost(leader.host())
                                    .setPort(leader.port())
                                    .setRack(leader.rack()));
                }
            }
            Uuid topicId = KafkaIds.toKafka(result.getTopicId());
            if (response.responses().find(topicId) == null) {
                response.responses().add(new ShareAcknowledgeTopicResponse().setTopicId(topicId));
            }
            response.responses().find(topicId).partitions().add(partition);
        }
        return response;
    }

    private @Nullable Node leaderOf(KafkaCall call, ShareFetchedPartition result) {
        return endpoints
                .of(call)
                .node(path.image().get(), result.getCurrentLeader().getLeaderId());
    }

    /** The Java client throws on any error that is not listed here. It logs UNKNOWN_SERVER_ERROR and fetches again. */
    private Errors fetchError(KafkaCall call, ShareFetchedPartition result) {
        Errors error = error(call, result, result.getError());
        return switch (error) {
            case NONE,
                    NOT_LEADER_OR_FOLLOWER,
                    KAFKA_STORAGE_ERROR,
                    UNKNOWN_TOPIC_OR_PARTITION,
                    UNKNOWN_TOPIC_ID,
                    TOPIC_AUTHORIZATION_FAILED,
                    CORRUPT_MESSAGE -> error;
            default -> Errors.UNKNOWN_SERVER_ERROR;
        };
    }

    private Errors error(KafkaCall call, ShareFetchedPartition result, ErrorCode code) {
        return switch (code) {
            case ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION ->
                FetchApi.isVisible(path, call, KafkaIds.toKafka(result.getTopicId()))
                        ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                        : Errors.UNKNOWN_TOPIC_ID;
            case ERROR_CODE_GROUP_NOT_FOUND -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
            case ERROR_CODE_TOPIC_RESTORING, ERROR_CODE_LEADER_NOT_AVAILABLE -> Errors.NOT_LEADER_OR_FOLLOWER;
            default -> KafkaErrors.of(code);
        };
    }

    private static @Nullable String nullIfEmpty(String text) {
        return text.isEmpty() ? null : text;
    }
}
