// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.tidemark.client.metadata.AnyNodeCalls;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.Lane;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.LagQuery;
import io.tidemark.v1.LagReading;
import io.tidemark.v1.LagServiceGrpc;
import io.tidemark.v1.ReadLagRequest;
import io.tidemark.v1.ReadLagResponse;
import io.tidemark.wire.RetractedOffsets;
import io.tidemark.wire.ShareStates;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Finds how many records follow committed offsets, from the retractions and the leaders' counts. For Tidemark's own modules. */
public final class LagCounts {
    private static final int QUERIES_MAX = 1_000;
    private static final int TIMEOUT_MS = 2_000;

    private final RetractedOffsets.Index retracted;
    private final Map<LagQuery, LagReading> counts = new HashMap<>();

    private LagCounts(RetractedOffsets.Index retracted) {
        this.retracted = retracted;
    }

    /** Where a leader does not respond, the lag is an upper bound. */
    public static LagCounts read(ClientConfig config, Collection<CommittedOffset> offsets) {
        LagCounts lags = new LagCounts(RetractionClient.hiddenAt(config, offsets));
        List<LagQuery> queries =
                offsets.stream().map(LagCounts::queryOf).distinct().toList();
        if (!queries.isEmpty()) {
            try (Connections connections = Connections.of(config);
                    ClusterMetadata metadata = new ClusterMetadata(config, connections)) {
                List<NodeAddress> brokers = RegisteredBrokers.of(
                                new AnyNodeCalls(metadata, connections),
                                "count the lag",
                                config.get(ClientKeys.DEFAULT_API_TIMEOUT_MS))
                        .stream()
                        .filter(broker -> !broker.getFenced())
                        .map(broker -> NodeAddress.of(broker.getEndpoint()))
                        .toList();
                for (int from = 0; from < queries.size(); from += QUERIES_MAX) {
                    lags.ask(connections, brokers, queries.subList(from, Math.min(queries.size(), from + QUERIES_MAX)));
                }
            }
        }
        return lags;
    }

    /** Each broker counts the partitions that it leads. */
    private void ask(Connections connections, List<NodeAddress> brokers, List<LagQuery> queries) {
        ReadLagRequest request =
                ReadLagRequest.newBuilder().addAllQueries(queries).build();
        List<CompletableFuture<ReadLagResponse>> responses = brokers.stream()
                .map(broker -> UnaryCall.start(
                                connections.channel(broker, Lane.CONTROL),
                                LagServiceGrpc.getDescribeLagMethod(),
                                request,
                                TIMEOUT_MS)
                        .exceptionally(failure -> ReadLagResponse.getDefaultInstance()))
                .toList();
        for (CompletableFuture<ReadLagResponse> response : responses) {
            List<LagReading> readings = response.join().getReadingsList();
            for (int i = 0; i < readings.size(); i++) {
                if (readings.get(i).hasHighWatermark()) {
                    counts.put(queries.get(i), readings.get(i));
                }
            }
        }
    }

    private static LagQuery queryOf(CommittedOffset offset) {
        return LagQuery.newBuilder()
                .setTopicId(offset.getTopicId())
                .setPartition(offset.getPartition())
                .setCountFromOffset(Math.max(0, ShareStates.endOffset(offset.getOffset(), offset.getShare())))
                .build();
    }

    /** The records that a consumer will get from the offset on, in a log with this range. */
    public long lag(CommittedOffset offset, long logStartOffset, long endOffset) {
        LagReading count = counts.getOrDefault(queryOf(offset), LagReading.getDefaultInstance());
        return ShareStates.lag(
                Math.max(offset.getOffset(), logStartOffset),
                offset.getShare(),
                // Only a real commit lists the gaps, which serves if the leader is silent or older.
                count.getSkippedCount() > 0 ? count.getSkippedList() : offset.getSkippedList(),
                retracted.of(offset.getTopicId(), offset.getPartition()),
                endOffset,
                count);
    }
}
