// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import com.google.protobuf.ByteString;
import io.tidemark.engine.replication.OffsetInput.Spec;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.OffsetQuery;
import io.tidemark.engine.request.OffsetRequests;
import io.tidemark.engine.request.PartitionRef;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ListedOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** ListOffsets and OffsetForLeaderEpoch. Thread-safe. */
final class OffsetApis {
    /** A new leader withholds its latest offset for a moment, and not every client retries. */
    private static final int RETRIES = 20;

    private static final long RETRY_MS = 100;

    private final OffsetRequests offsets;

    OffsetApis(DataPath path) {
        this.offsets = new OffsetRequests(path);
    }

    CompletableFuture<ListOffsetsResponseData> listOffsets(KafkaCall call, ListOffsetsRequestData request) {
        List<OffsetQuery> queries = new ArrayList<>();
        for (var topic : request.topics()) {
            String name = Calls.boundedName(topic.name());
            for (var wanted : topic.partitions()) {
                queries.add(query(
                        name,
                        wanted.partitionIndex(),
                        wanted.currentLeaderEpoch(),
                        specOf(wanted.timestamp()),
                        wanted.timestamp()));
            }
        }
        return lookUp(call, queries, RETRIES).thenApply(results -> {
            ListOffsetsResponseData response = new ListOffsetsResponseData();
            for (var topic : request.topics()) {
                ListOffsetsTopicResponse partitions = new ListOffsetsTopicResponse().setName(topic.name());
                response.topics().add(partitions);
                for (var wanted : topic.partitions()) {
                    ListedOffset result = results.next();
                    partitions
                            .partitions()
                            .add(new ListOffsetsPartitionResponse()
                                    .setPartitionIndex(wanted.partitionIndex())
                                    .setErrorCode(DataErrors.offsets(result.getError(), call.version())
                                            .code())
                                    .setOffset(result.getOffset())
                                    .setTimestamp(result.getTimestampMs())
                                    .setLeaderEpoch(call.version() >= 4 ? epochOf(result) : -1));
                }
            }
            return response;
        });
    }

    CompletableFuture<OffsetForLeaderEpochResponseData> epochEnds(
            KafkaCall call, OffsetForLeaderEpochRequestData request) {
        List<OffsetQuery> queries = new ArrayList<>();
        for (var topic : request.topics()) {
            String name = Calls.boundedName(topic.topic());
            for (var wanted : topic.partitions()) {
                queries.add(query(
                        name, wanted.partition(), wanted.currentLeaderEpoch(), Spec.EPOCH_END, wanted.leaderEpoch()));
            }
        }
        return lookUp(call, queries, 0).thenApply(results -> {
            OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
            for (var topic : request.topics()) {
                OffsetForLeaderTopicResult partitions = new OffsetForLeaderTopicResult().setTopic(topic.topic());
                response.topics().add(partitions);
                for (var wanted : topic.partitions()) {
                    ListedOffset result = results.next();
                    partitions
                            .partitions()
                            .add(new EpochEndOffset()
                                    .setPartition(wanted.partition())
                                    .setErrorCode(DataErrors.offsets(result.getError(), call.version())
                                            .code())
                                    .setEndOffset(result.getOffset())
                                    .setLeaderEpoch(epochOf(result)));
                }
            }
            return response;
        });
    }

    private static int epochOf(ListedOffset result) {
        return result.getOffset() < 0 ? -1 : result.getLeaderEpoch();
    }

    private static Spec specOf(long timestamp) {
        if (timestamp == ListOffsetsRequest.LATEST_TIMESTAMP) {
            return Spec.LATEST;
        }
        if (timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP
                || timestamp == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
            return Spec.EARLIEST;
        }
        return timestamp == ListOffsetsRequest.MAX_TIMESTAMP ? Spec.MAX_TIMESTAMP : Spec.TIMESTAMP;
    }

    private static OffsetQuery query(String topic, int partition, int leaderEpoch, Spec spec, long argument) {
        return new OffsetQuery(
                new PartitionRef(topic, ByteString.EMPTY, partition),
                spec,
                argument,
                leaderEpoch < 0 ? OptionalInt.empty() : OptionalInt.of(leaderEpoch));
    }

    private CompletableFuture<Iterator<ListedOffset>> lookUp(KafkaCall call, List<OffsetQuery> queries, int retries) {
        CompletableFuture<List<ListedOffset>> found = new CompletableFuture<>();
        offsets.lookUp(
                call.context(),
                queries,
                Calls.completing(
                        found,
                        refusal -> Collections.nCopies(
                                queries.size(),
                                ListedOffset.newBuilder()
                                        .setError(refusal.error())
                                        .setOffset(-1)
                                        .setTimestampMs(-1)
                                        .build())));
        return found.thenCompose(results -> retries > 0 && results.stream().anyMatch(OffsetApis::isTransient)
                ? Calls.after(call, RETRY_MS).thenCompose(later -> lookUp(call, queries, retries - 1))
                : CompletableFuture.completedFuture(results.iterator()));
    }

    private static boolean isTransient(ListedOffset result) {
        return result.getError() == ErrorCode.ERROR_CODE_OFFSET_NOT_AVAILABLE
                || result.getError() == ErrorCode.ERROR_CODE_OVERLOADED;
    }
}
