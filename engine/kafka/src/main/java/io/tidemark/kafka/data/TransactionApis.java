// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import static io.tidemark.kafka.api.TransactionCalls.error;
import static io.tidemark.kafka.api.TransactionCalls.onceLoaded;
import static io.tidemark.kafka.api.TransactionCalls.producer;
import static io.tidemark.kafka.api.TransactionCalls.requireWrite;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_LOADING;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.TopicAccess;
import io.tidemark.engine.request.transaction.TransactionRequests;
import io.tidemark.kafka.api.ClientConnection;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.v1.AddToTransactionRequest;
import io.tidemark.v1.AddToTransactionResponse;
import io.tidemark.v1.EndTransactionRequest;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.InitTransactionsRequest;
import io.tidemark.v1.TopicPartitions;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/** A producer's requests to its transaction coordinator. The version of EndTxn selects the transaction version. Thread-safe. */
final class TransactionApis {
    private static final int INIT_FENCED_VERSION = 4;
    private static final int FENCED_VERSION = 2;
    private static final int ABORTABLE_VERSION = 4;
    private static final int END_RAISES_EPOCH_VERSION = 5;

    private final TransactionRequests transactions;
    private final Authorizer authorizer;

    TransactionApis(BrokerContext broker) {
        this.transactions = broker.transactions();
        this.authorizer = broker.dataPath().authorizer();
    }

    CompletableFuture<InitProducerIdResponseData> init(KafkaCall call, InitProducerIdRequestData request) {
        InitTransactionsRequest.Builder init = InitTransactionsRequest.newBuilder()
                .setTransactionalId(requireWrite(call, authorizer, request.transactionalId()))
                .setTransactionTimeoutMs(request.transactionTimeoutMs());
        if ((request.producerId() == -1) != (request.producerEpoch() == -1)) {
            throw Errors.INVALID_REQUEST.exception("give both a producer id and its epoch, or neither");
        } else if (request.producerId() != -1) {
            init.setProducer(producer(request.producerId(), request.producerEpoch()));
        }
        return onceLoaded(
                        call,
                        () -> transactions.init(call.context(), init.build()),
                        result -> result.getError() == ERROR_CODE_COORDINATOR_LOADING)
                .thenApply(result -> {
                    Errors error = error(result.getError(), call.version() >= INIT_FENCED_VERSION, false);
                    boolean isOk = error == Errors.NONE;
                    return new InitProducerIdResponseData()
                            .setErrorCode(error.code())
                            .setProducerId(isOk ? result.getProducer().getProducerId() : -1)
                            .setProducerEpoch(
                                    (short) (isOk ? result.getProducer().getEpoch() : -1));
                });
    }

    CompletableFuture<AddPartitionsToTxnResponseData> addPartitions(
            KafkaCall call, AddPartitionsToTxnRequestData request) {
        AddToTransactionRequest.Builder add = AddToTransactionRequest.newBuilder()
                .setTransactionalId(requireWrite(call, authorizer, request.v3AndBelowTransactionalId()))
                .setProducer(producer(request.v3AndBelowProducerId(), request.v3AndBelowProducerEpoch()));
        for (var topic : request.v3AndBelowTopics()) {
            add.addPartitions(TopicPartitions.newBuilder()
                    .setTopic(Calls.boundedName(topic.name()))
                    .addAllPartitions(topic.partitions()));
        }
        return add(call, add.build()).thenApply(result -> {
            AddPartitionsToTxnResponseData response = new AddPartitionsToTxnResponseData();
            Errors whole = addError(result.getError(), call.version());
            Iterator<ErrorCode> each = result.getPartitionErrorsList().iterator();
            for (var topic : request.v3AndBelowTopics()) {
                AddPartitionsToTxnTopicResult results = new AddPartitionsToTxnTopicResult().setName(topic.name());
                response.resultsByTopicV3AndBelow().add(results);
                for (int partition : topic.partitions()) {
                    Errors error = each.hasNext() ? partitionError(each.next(), topic.name()) : whole;
                    if (results.resultsByPartition().find(partition) == null) {
                        results.resultsByPartition()
                                .add(new AddPartitionsToTxnPartitionResult()
                                        .setPartitionIndex(partition)
                                        .setPartitionErrorCode(error.code()));
                    }
                }
            }
            return response;
        });
    }

    private static Errors partitionError(ErrorCode code, String topic) {
        if (code == ErrorCode.ERROR_CODE_NOT_AUTHORIZED || TopicAccess.isInternal(topic)) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        return code == ErrorCode.ERROR_CODE_UNSPECIFIED
                ? Errors.OPERATION_NOT_ATTEMPTED
                : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    CompletableFuture<AddOffsetsToTxnResponseData> addOffsets(KafkaCall call, AddOffsetsToTxnRequestData request) {
        AddToTransactionRequest add = AddToTransactionRequest.newBuilder()
                .setTransactionalId(requireWrite(call, authorizer, request.transactionalId()))
                .setProducer(producer(request.producerId(), request.producerEpoch()))
                .setGroupId(request.groupId())
                .build();
        return add(call, add).thenApply(result -> {
            Errors error = result.getError() == ErrorCode.ERROR_CODE_NOT_AUTHORIZED
                    ? Errors.GROUP_AUTHORIZATION_FAILED
                    : addError(result.getError(), call.version());
            return new AddOffsetsToTxnResponseData().setErrorCode(error.code());
        });
    }

    /** Kafka reports every other epoch than the current one as fenced. */
    private static Errors addError(ErrorCode code, short version) {
        return error(
                code == ErrorCode.ERROR_CODE_INVALID_PRODUCER_EPOCH ? ErrorCode.ERROR_CODE_PRODUCER_FENCED : code,
                version >= FENCED_VERSION,
                version >= ABORTABLE_VERSION);
    }

    private CompletableFuture<AddToTransactionResponse> add(KafkaCall call, AddToTransactionRequest request) {
        ClientConnection.of(call).onAdd();
        return onceLoaded(
                call,
                () -> transactions.add(call.context(), request),
                result -> result.getError() == ERROR_CODE_COORDINATOR_LOADING);
    }

    CompletableFuture<EndTxnResponseData> end(KafkaCall call, EndTxnRequestData request) {
        EndTransactionRequest end = EndTransactionRequest.newBuilder()
                .setTransactionalId(requireWrite(call, authorizer, request.transactionalId()))
                .setProducer(producer(request.producerId(), request.producerEpoch()))
                .setCommit(request.committed())
                .build();
        boolean raisesEpoch = call.version() >= END_RAISES_EPOCH_VERSION;
        boolean checksConnection = ClientConnection.of(call).onEnd();
        return onceLoaded(
                        call,
                        () -> raisesEpoch
                                ? transactions.end(call.context(), end)
                                : transactions.endKeepingEpoch(call.context(), end, checksConnection),
                        result -> result.getError() == ERROR_CODE_COORDINATOR_LOADING)
                .thenApply(result -> {
                    Errors error = error(result.getError(), call.version() >= FENCED_VERSION, false);
                    EndTxnResponseData response = new EndTxnResponseData().setErrorCode(error.code());
                    return error == Errors.NONE && raisesEpoch
                            ? response.setProducerId(result.getProducer().getProducerId())
                                    .setProducerEpoch(
                                            (short) result.getProducer().getEpoch())
                            : response;
                });
    }
}
