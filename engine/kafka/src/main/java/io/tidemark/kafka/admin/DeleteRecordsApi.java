// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.OffsetRequests;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.Responder;
import io.tidemark.engine.request.TopicAccess;
import io.tidemark.engine.runtime.TopicSettings;
import io.tidemark.kafka.api.Entries;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaErrors;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.DeleteRecordsRequest;
import io.tidemark.v1.DeleteRecordsResponse;
import io.tidemark.v1.DeletedRecords;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.protocol.Errors;

/** DeleteRecords. Unlike a native trim, it refuses a topic that is only compacted, whose old records are live keys. */
final class DeleteRecordsApi {
    private static final int TIMEOUT_MAX_MS = 300_000;

    private final DataPath path;
    private final TopicSettings settings;
    private final OffsetRequests offsets;

    DeleteRecordsApi(DataPath path, TopicSettings settings) {
        this.path = path;
        this.settings = settings;
        this.offsets = new OffsetRequests(path);
    }

    CompletableFuture<DeleteRecordsResponseData> delete(KafkaCall call, DeleteRecordsRequestData request) {
        DeleteRecordsRequest.Builder deletion = DeleteRecordsRequest.newBuilder()
                .setTimeoutMs(Math.max(0, Math.min(TIMEOUT_MAX_MS, request.timeoutMs())));
        List<Errors> refusals = new ArrayList<>();
        for (DeleteRecordsTopic topic : request.topics()) {
            String name = Entries.boundedName(topic.name());
            for (var partition : topic.partitions()) {
                Errors refusal = refusal(call, name, partition.partitionIndex());
                refusals.add(refusal);
                if (refusal == Errors.NONE) {
                    deletion.addPartitionsBuilder()
                            .setTopic(name)
                            .setPartition(partition.partitionIndex())
                            .setBeforeOffset(partition.offset());
                } else {
                    // The engine does not see this partition, so audit mode must log a missing permission here.
                    path.authorizer().check(call.context(), Permission.TOPIC_DELETE, name);
                }
            }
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
                deleted -> response(
                        request,
                        refusals.iterator(),
                        deleted.getPartitionsList().iterator()),
                call.executor());
    }

    /** Leaves denials to the engine, which reports and audits them. */
    private Errors refusal(KafkaCall call, String name, int partition) {
        TopicImage topic = path.image().get().topic(name);
        if (!path.authorizer().allows(call.context(), Permission.TOPIC_DELETE, name)) {
            return Errors.NONE;
        } else if (topic == null
                || partition < 0
                || partition >= topic.partitions().size()) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        } else if (TopicAccess.isInternal(name)) {
            return Errors.INVALID_TOPIC_EXCEPTION;
        }
        return settings.isOnlyCompacted(topic) ? Errors.POLICY_VIOLATION : Errors.NONE;
    }

    private static DeleteRecordsResponseData response(
            DeleteRecordsRequestData request, Iterator<Errors> refusals, Iterator<DeletedRecords> outcomes) {
        DeleteRecordsResponseData response = new DeleteRecordsResponseData();
        for (DeleteRecordsTopic topic : request.topics()) {
            DeleteRecordsTopicResult results = new DeleteRecordsTopicResult().setName(topic.name());
            for (var partition : topic.partitions()) {
                Errors refusal = refusals.next();
                DeletedRecords outcome = refusal == Errors.NONE ? outcomes.next() : DeletedRecords.getDefaultInstance();
                Errors error = refusal == Errors.NONE ? KafkaErrors.of(outcome.getError()) : refusal;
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
