// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.request.OffsetRequests;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.Responder;
import io.tidemark.kafka.api.Entries;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaErrors;
import io.tidemark.v1.DeleteRecordsRequest;
import io.tidemark.v1.DeleteRecordsResponse;
import io.tidemark.v1.DeletedRecords;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.protocol.Errors;

/** DeleteRecords. */
final class DeleteRecordsApi {
    private static final int TIMEOUT_MAX_MS = 300_000;

    private final OffsetRequests offsets;

    DeleteRecordsApi(OffsetRequests offsets) {
        this.offsets = offsets;
    }

    CompletableFuture<DeleteRecordsResponseData> delete(KafkaCall call, DeleteRecordsRequestData request) {
        DeleteRecordsRequest.Builder deletion = DeleteRecordsRequest.newBuilder()
                .setTimeoutMs(Math.max(0, Math.min(TIMEOUT_MAX_MS, request.timeoutMs())));
        for (DeleteRecordsTopic topic : request.topics()) {
            String name = Entries.boundedName(topic.name());
            topic.partitions().forEach(partition -> deletion.addPartitionsBuilder()
                    .setTopic(name)
                    .setPartition(partition.partitionIndex())
                    .setBeforeOffset(partition.offset()));
        }
        CompletableFuture<DeleteRecordsResponse> done = new CompletableFuture<>();
        offsets.delete(call.context(), deletion.build(), new Responder<>() {
            @Override
            public void respond(DeleteRecordsResponse response) {
                done.complete(response);
            }

            @Override
            public void fail(String reason, Refusal refusal) {
                done.completeExceptionally(KafkaErrors.of(refusal.error()).exception(refusal.message()));
            }
        });
        return done.thenApplyAsync(
                deleted -> response(request, deleted.getPartitionsList().iterator()), call.executor());
    }

    private static DeleteRecordsResponseData response(
            DeleteRecordsRequestData request, Iterator<DeletedRecords> outcomes) {
        DeleteRecordsResponseData response = new DeleteRecordsResponseData();
        for (DeleteRecordsTopic topic : request.topics()) {
            DeleteRecordsTopicResult results = new DeleteRecordsTopicResult().setName(topic.name());
            for (var partition : topic.partitions()) {
                DeletedRecords outcome = outcomes.next();
                Errors error = KafkaErrors.of(outcome.getError());
                results.partitions()
                        .add(new DeleteRecordsPartitionResult()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(error.code())
                                .setLowWatermark(error == Errors.NONE ? outcome.getLogStartOffset() : -1));
            }
            response.topics().add(results);
        }
        return response;
    }
}
