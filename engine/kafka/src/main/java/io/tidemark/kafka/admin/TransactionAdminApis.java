// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.group.CostlyRegexException;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RejectedRequestException;
import io.tidemark.engine.request.transaction.TransactionRequests;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.TransactionCalls;
import io.tidemark.kafka.group.TopicRegex;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.AbortTransactionRequest;
import io.tidemark.v1.DescribeTransactionRequest;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ListTransactionsRequest;
import io.tidemark.v1.TransactionInfo;
import io.tidemark.v1.TransactionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.Errors;

/** ListTransactions, DescribeTransactions and WriteTxnMarkers (KIP-664). Thread-safe. */
final class TransactionAdminApis {
    private static final Map<TransactionState, String> STATES = Map.of(
            TransactionState.TRANSACTION_STATE_EMPTY, "Empty",
            TransactionState.TRANSACTION_STATE_ONGOING, "Ongoing",
            TransactionState.TRANSACTION_STATE_PREPARE_COMMIT, "PrepareCommit",
            TransactionState.TRANSACTION_STATE_PREPARE_ABORT, "PrepareAbort",
            TransactionState.TRANSACTION_STATE_COMPLETE_COMMIT, "CompleteCommit",
            TransactionState.TRANSACTION_STATE_COMPLETE_ABORT, "CompleteAbort");

    /** Valid filters that match nothing here. */
    private static final Set<String> OTHER_STATES = Set.of("Dead", "PrepareEpochFence");

    /** A waiting listing keeps its request, also after the connection has closed. */
    private static final int STATE_FILTER_MAX_CHARS = 1_000;

    /** Each abort may ask every coordinator. */
    private static final int MARKERS_MAX = 100;

    private final AdminCalls calls;
    private final TransactionRequests transactions;

    TransactionAdminApis(AdminCalls calls, TransactionRequests transactions) {
        this.calls = calls;
        this.transactions = transactions;
    }

    CompletableFuture<ListTransactionsResponseData> list(KafkaCall call, ListTransactionsRequestData request) {
        ControlLimits.check(
                request.stateFilters().stream()
                        .mapToLong(name -> name.length() + 1)
                        .sum(),
                STATE_FILTER_MAX_CHARS,
                "characters of states");
        ListTransactionsRequest.Builder filters =
                ListTransactionsRequest.newBuilder().addAllProducerIds(request.producerIdFilters());
        STATES.forEach((state, name) -> {
            if (request.stateFilters().contains(name)) {
                filters.addStates(state);
            }
        });
        if (request.durationFilter() >= 0) {
            filters.setMinDurationMs(request.durationFilter());
        }
        boolean matchesNoState =
                filters.getStatesCount() == 0 && !request.stateFilters().isEmpty();
        return transactions
                .find(call.context(), filters.build())
                .toCompletableFuture()
                .thenCompose(found -> calls.run(
                        call,
                        () -> listing(
                                request,
                                matchesNoState ? new TransactionRequests.Found(found.error(), List.of()) : found)));
    }

    private static ListTransactionsResponseData listing(
            ListTransactionsRequestData request, TransactionRequests.Found found) {
        ListTransactionsResponseData response = new ListTransactionsResponseData()
                .setErrorCode(listError(found.error()).code())
                .setUnknownStateFilters(request.stateFilters().stream()
                        .filter(name -> !STATES.containsValue(name) && !OTHER_STATES.contains(name))
                        .distinct()
                        .toList());
        String pattern = Objects.requireNonNullElse(request.transactionalIdPattern(), "");
        Predicate<String> matches = pattern.isEmpty() ? id -> true : TopicRegex.compile(pattern);
        try {
            for (TransactionInfo each : found.transactions()) {
                if (matches.test(each.getTransactionalId())) {
                    response.transactionStates()
                            .add(new ListTransactionsResponseData.TransactionState()
                                    .setTransactionalId(each.getTransactionalId())
                                    .setProducerId(each.getProducer().getProducerId())
                                    .setTransactionState(STATES.get(each.getState())));
                }
            }
        } catch (CostlyRegexException costly) {
            throw Errors.INVALID_REGULAR_EXPRESSION.exception();
        }
        return response;
    }

    CompletableFuture<DescribeTransactionsResponseData> describe(
            KafkaCall call, DescribeTransactionsRequestData request) {
        ControlLimits.check(request.transactionalIds().size(), ControlLimits.ENTRIES_MAX, "transactional ids");
        return calls.each(call, request.transactionalIds(), id -> describe(call, id))
                .thenApply(results ->
                        new DescribeTransactionsResponseData().setTransactionStates(new ArrayList<>(results.values())));
    }

    private CompletableFuture<DescribeTransactionsResponseData.TransactionState> describe(KafkaCall call, String id) {
        var result = new DescribeTransactionsResponseData.TransactionState().setTransactionalId(id);
        DescribeTransactionRequest request =
                DescribeTransactionRequest.newBuilder().setTransactionalId(id).build();
        try {
            return transactions
                    .describe(call.context(), request)
                    .toCompletableFuture()
                    .thenApply(found -> found.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED
                            ? described(call, found.getTransaction(), result)
                            : result.setErrorCode(error(found.getError()).code()));
        } catch (RejectedRequestException rejected) {
            return CompletableFuture.completedFuture(
                    result.setErrorCode(error(rejected.refusal().error()).code()));
        }
    }

    /** Kafka lists a group as its partition of the offsets topic. */
    private DescribeTransactionsResponseData.TransactionState described(
            KafkaCall call, TransactionInfo info, DescribeTransactionsResponseData.TransactionState result) {
        info.getPartitionsList().forEach(topic -> result.topics()
                .add(new TopicData().setTopic(topic.getTopic()).setPartitions(topic.getPartitionsList())));
        TopicImage offsets = calls.image().topic(OffsetsTopic.NAME);
        if (offsets != null
                && info.getGroupsCount() > 0
                && calls.authorizer().allows(call.context(), Permission.TOPIC_DESCRIBE, OffsetsTopic.NAME)) {
            List<Integer> partitions = info.getGroupsList().stream()
                    .map(group ->
                            OffsetsTopic.partitionOf(group, offsets.partitions().size()))
                    .distinct()
                    .toList();
            result.topics().add(new TopicData().setTopic(OffsetsTopic.NAME).setPartitions(partitions));
        }
        return result.setTransactionState(STATES.get(info.getState()))
                .setTransactionTimeoutMs(info.getTimeoutMs())
                .setTransactionStartTimeMs(info.getStartTimeMs())
                .setProducerId(info.getProducer().getProducerId())
                .setProducerEpoch((short) info.getProducer().getEpoch());
    }

    /** A marker in one partition could tear a transaction, so the coordinator aborts all of it, and commits are refused. */
    CompletableFuture<WriteTxnMarkersResponseData> writeMarkers(KafkaCall call, WriteTxnMarkersRequestData request) {
        calls.authorizer().require(call.context(), Permission.CLUSTER_ALTER, Authorizer.CLUSTER);
        ControlLimits.check(request.markers().size(), MARKERS_MAX, "markers");
        return calls.each(call, request.markers(), marker -> abort(call, marker))
                .thenApply(results -> new WriteTxnMarkersResponseData().setMarkers(new ArrayList<>(results.values())));
    }

    private CompletableFuture<WritableTxnMarkerResult> abort(KafkaCall call, WritableTxnMarker marker) {
        WritableTxnMarkerResult result = new WritableTxnMarkerResult().setProducerId(marker.producerId());
        List<WritableTxnMarkerPartitionResult> known = new ArrayList<>();
        for (var topic : marker.topics()) {
            TopicImage image = calls.image().topic(topic.name());
            WritableTxnMarkerTopicResult partitions = new WritableTxnMarkerTopicResult().setName(topic.name());
            result.topics().add(partitions);
            for (int index : topic.partitionIndexes()) {
                WritableTxnMarkerPartitionResult partition = new WritableTxnMarkerPartitionResult()
                        .setPartitionIndex(index)
                        .setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
                partitions.partitions().add(partition);
                if (image != null && index >= 0 && index < image.partitions().size()) {
                    known.add(partition);
                }
            }
        }
        AbortTransactionRequest abort = AbortTransactionRequest.newBuilder()
                .setProducer(TransactionCalls.producer(marker.producerId(), marker.producerEpoch()))
                .build();
        CompletableFuture<Errors> outcome = marker.transactionResult() || known.isEmpty()
                ? CompletableFuture.completedFuture(Errors.INVALID_REQUEST)
                : transactions
                        .abort(call.context(), abort)
                        .toCompletableFuture()
                        .thenApply(done -> abortError(error(done.getError())));
        return outcome.thenApply(error -> {
            known.forEach(partition -> partition.setErrorCode(error.code()));
            return result;
        });
    }

    /** Kafka's admin client repeats a listing only for a coordinator that is loading. */
    static Errors listError(ErrorCode code) {
        Errors error = error(code);
        return error == Errors.NOT_COORDINATOR || error == Errors.COORDINATOR_NOT_AVAILABLE
                ? Errors.COORDINATOR_LOAD_IN_PROGRESS
                : error;
    }

    /** The client addresses a partition's leader, and retries only that role's errors. */
    private static Errors abortError(Errors error) {
        return switch (error) {
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS, CONCURRENT_TRANSACTIONS ->
                Errors.BROKER_NOT_AVAILABLE;
            default -> error;
        };
    }

    private static Errors error(ErrorCode code) {
        return TransactionCalls.error(code, false, false);
    }
}
