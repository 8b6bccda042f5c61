// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.transfer.ReadSession;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.mirror.source.SourceFetch;
import io.tidemark.mirror.source.SourcePartition;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.mirror.source.SourceRoutes;
import io.tidemark.record.CorruptBatchException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/** One fetch from a Kafka broker. An out-of-range error carries no log start, so a second request looks that up. */
final class KafkaFetch {
    /** The first version with topic ids. */
    private static final short MIN_VERSION = 13;

    private final KafkaNetwork network;
    private final SourceFetch fetch;
    private final List<SourceRoutes.Leader> leaders;
    private final List<SourceRead> reads;
    private final Map<TopicPartition, Integer> outOfRange = new HashMap<>();

    KafkaFetch(KafkaNetwork network, SourceFetch fetch, List<SourceRoutes.Leader> leaders) {
        this.network = network;
        this.fetch = fetch;
        this.leaders = leaders;
        // A broker that enforces a quota responds without partitions.
        this.reads = new ArrayList<>(fetch.failed(SourceRead.Cause.RESOLVING, ""));
    }

    /** Completes normally, with a result for each position. */
    CompletableFuture<List<SourceRead>> start() {
        Map<TopicPartition, FetchRequest.PartitionData> wanted = new LinkedHashMap<>();
        for (int i = 0; i < leaders.size(); i++) {
            SourceFetch.Position position = fetch.positions().get(i);
            wanted.put(
                    name(i),
                    new FetchRequest.PartitionData(
                            KafkaIds.toKafka(position.partition().topicId()),
                            position.offset(),
                            FetchRequest.INVALID_LOG_START_OFFSET,
                            fetch.partitionMaxBytes(),
                            Optional.of(leaders.get(i).leaderEpoch()),
                            Optional.of(position.lastEpoch()).filter(epoch -> epoch >= 0)));
        }
        var request = new FetchRequest.Builder(
                        MIN_VERSION,
                        ApiKeys.FETCH.latestVersion(),
                        FetchRequest.CONSUMER_REPLICA_ID,
                        -1,
                        fetch.maxWaitMs(),
                        1,
                        wanted)
                .isolationLevel(IsolationLevel.READ_COMMITTED)
                .setMaxBytes(fetch.maxBytes());
        return send(request)
                .thenCompose(reply -> onFetched((FetchResponse) reply.body(), reply.generation()))
                .exceptionally(failure -> {
                    Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
                    return fetch.failed(
                            cause instanceof InvalidReceiveException
                                    ? SourceRead.Cause.TOO_LARGE
                                    : SourceRead.Cause.UNAVAILABLE,
                            String.valueOf(cause.getMessage()));
                });
    }

    private CompletableFuture<List<SourceRead>> onFetched(FetchResponse response, String generation) {
        response.error().maybeThrow();
        Map<Uuid, String> names = new HashMap<>();
        fetch.positions()
                .forEach(position -> names.put(
                        KafkaIds.toKafka(position.partition().topicId()),
                        position.partition().topic()));
        Map<TopicPartition, PartitionData> found = response.responseData(names, MIN_VERSION);
        Map<TopicPartition, ListOffsetsPartition> lookups = new HashMap<>();
        for (int i = 0; i < reads.size(); i++) {
            PartitionData data = found.get(name(i));
            if (data != null && data.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
                outOfRange.put(name(i), i);
                lookups.put(
                        name(i),
                        new ListOffsetsPartition()
                                .setPartitionIndex(data.partitionIndex())
                                .setCurrentLeaderEpoch(leaders.get(i).leaderEpoch())
                                .setTimestamp(ListOffsetsRequest.EARLIEST_TIMESTAMP));
            } else if (data != null) {
                reads.set(i, read(i, data, generation));
            }
        }
        return lookups.isEmpty()
                ? CompletableFuture.completedFuture(reads)
                : send(ListOffsetsRequest.Builder.forConsumer(false, IsolationLevel.READ_UNCOMMITTED)
                                .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(lookups))
                                .setTimeoutMs(SourceFetch.TIMEOUT_MS))
                        .thenApply(starts -> onLogStarts((ListOffsetsResponse) starts.body()));
    }

    private SourceRead read(int index, PartitionData data, String generation) {
        if (data.errorCode() != Errors.NONE.code()) {
            return failed(index, data.errorCode());
        } else if (FetchResponse.isDivergingEpoch(data)) {
            return diverged(index, data.divergingEpoch().endOffset());
        }
        try {
            ByteBuffer fetched = ((MemoryRecords) FetchResponse.recordsOrFail(data)).buffer();
            ByteBuffer batches = CommittedBatches.rewrite(
                    fetched, Objects.requireNonNullElse(data.abortedTransactions(), List.of()));
            return new SourceRead.Records(
                    batches,
                    data.logStartOffset(),
                    data.highWatermark(),
                    null,
                    new ReadSession(generation, leaders.get(index).leaderEpoch(), 0),
                    data.lastStableOffset() < 0 ? data.highWatermark() : data.lastStableOffset());
        } catch (CorruptBatchException | KafkaException unreadable) {
            return new SourceRead.Failed(SourceRead.Cause.UNREADABLE, String.valueOf(unreadable.getMessage()));
        }
    }

    private List<SourceRead> onLogStarts(ListOffsetsResponse response) {
        for (var topic : response.topics()) {
            for (var start : topic.partitions()) {
                int index = Objects.requireNonNull(
                        outOfRange.get(new TopicPartition(topic.name(), start.partitionIndex())));
                long offset = fetch.positions().get(index).offset();
                if (start.errorCode() != Errors.NONE.code()) {
                    reads.set(index, failed(index, start.errorCode()));
                } else {
                    reads.set(
                            index,
                            offset < start.offset()
                                    ? new SourceRead.BelowStart(start.offset())
                                    : diverged(index, offset - 1));
                }
            }
        }
        return reads;
    }

    /** A former leader cannot judge a position that its successor served. */
    private SourceRead diverged(int index, long endOffset) {
        return leaders.get(index).leaderEpoch() < fetch.positions().get(index).lastEpoch()
                ? failed(index, Errors.FENCED_LEADER_EPOCH.code())
                : new SourceRead.Diverged(endOffset);
    }

    private SourceRead failed(int index, short code) {
        Errors error = Errors.forCode(code);
        return new SourceRead.Failed(
                error == Errors.CORRUPT_MESSAGE ? SourceRead.Cause.UNREADABLE : SourceRead.Cause.UNAVAILABLE,
                "cannot read Kafka partition " + name(index) + ": " + error.name());
    }

    private TopicPartition name(int index) {
        SourcePartition partition = fetch.positions().get(index).partition();
        return new TopicPartition(partition.topic(), partition.partition());
    }

    private CompletableFuture<KafkaNetwork.Reply> send(AbstractRequest.Builder<?> request) {
        return network.exchange(
                new NodeAddress(leaders.get(0).host(), leaders.get(0).port()),
                request,
                fetch.responseMaxBytes(),
                SourceFetch.TIMEOUT_MS);
    }
}
