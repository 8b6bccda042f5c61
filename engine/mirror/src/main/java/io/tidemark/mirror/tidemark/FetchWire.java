// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.tidemark;

import io.tidemark.client.transfer.ReadSession;
import io.tidemark.engine.request.WireIds;
import io.tidemark.mirror.source.SourceFetch;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.mirror.source.SourceRoutes;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.TransferInfo;
import io.tidemark.wire.FieldBytes;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.TransferReads;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Translates between the source port and the Fetch RPC. */
public final class FetchWire {
    private FetchWire() {}

    /** The request for a fetch, given the leader of each position. */
    public static FetchRequest request(SourceFetch fetch, List<SourceRoutes.Leader> leaders) {
        FetchRequest.Builder request = FetchRequest.newBuilder()
                .setTransfer(true)
                .setKnowsRetractions(true)
                .setRetractionFormat(RetractedSpans.FORMAT)
                .setMaxBytes(fetch.maxBytes())
                .setMaxWaitMs(fetch.maxWaitMs());
        for (int i = 0; i < leaders.size(); i++) {
            SourceFetch.Position position = fetch.positions().get(i);
            request.addPartitions(TransferReads.at(position.offset(), position.lastEpoch(), position.copiedAt())
                    .setTopicId(WireIds.toWire(position.partition().topicId()))
                    .setPartition(position.partition().partition())
                    // A former leader must not judge a position that its successor served.
                    .setCurrentLeaderEpoch(Math.max(leaders.get(i).leaderEpoch(), position.lastEpoch()))
                    .setMaxBytes(fetch.partitionMaxBytes()));
        }
        return request.build();
    }

    /** The results of a fetch. They share the response's memory, and an import writes to it. */
    public static List<SourceRead> reads(SourceFetch fetch, FetchResponse response) {
        return reads(fetch, response, "");
    }

    static List<SourceRead> reads(SourceFetch fetch, FetchResponse response, String connection) {
        if (response.getPartitionsCount() != fetch.positions().size()) {
            return fetch.failed(SourceRead.Cause.UNAVAILABLE, "the source's response does not match the request");
        }
        return IntStream.range(0, response.getPartitionsCount())
                .mapToObj(i -> read(fetch.positions().get(i), response.getPartitions(i), connection))
                .toList();
    }

    private static SourceRead read(SourceFetch.Position position, FetchedPartition read, String connection) {
        return switch (TransferReads.outcome(position.offset(), read)) {
            case RECORDS -> records(read, connection);
            case BELOW_START ->
                new SourceRead.BelowStart(
                        read.getLogStartOffset(), requestedStart(read.getTransfer()), lineage(read.getTransfer()));
            case DIVERGED ->
                read.hasDivergingEpoch()
                        ? new SourceRead.Diverged(
                                read.getDivergingEpoch().getEndOffset(),
                                read.getDivergingEpoch().getLeaderEpoch())
                        : new SourceRead.Diverged(position.offset() - 1);
            case FAILED ->
                read.getError() == ErrorCode.ERROR_CODE_CORRUPT_BATCH
                        ? new SourceRead.Failed(SourceRead.Cause.UNREADABLE, read.getErrorMessage())
                        : new SourceRead.Failed(
                                SourceRead.Cause.UNAVAILABLE,
                                "cannot read source partition " + position.partition() + ": " + read.getErrorMessage());
        };
    }

    private static long requestedStart(TransferInfo info) {
        return info.hasRequestedStartOffset() ? info.getRequestedStartOffset() : Long.MAX_VALUE;
    }

    private static SourceRead.@Nullable Lineage lineage(TransferInfo info) {
        return info.hasPosition()
                ? new SourceRead.Lineage(
                        info.getPosition(),
                        info.hasLostAfterMs() ? info.getLostAfterMs() : Long.MAX_VALUE,
                        info.getKeepsCopiedAt())
                : null;
    }

    private static SourceRead records(FetchedPartition read, String connection) {
        if (!read.hasTransfer()) {
            // The broker had no memory for the batches, and says nothing about itself.
            return new SourceRead.Failed(SourceRead.Cause.RESOLVING, "");
        }
        TransferInfo info = read.getTransfer();
        return new SourceRead.Records(
                FieldBytes.inPlace(read.getBatches()),
                read.getLogStartOffset(),
                read.getHighWatermark(),
                new SourceRead.History(
                        info.getArrivalTimesMsList(),
                        info.getApproximateEndOffset(),
                        info.getCompleteUntilMs(),
                        info.getCompactedEndOffset(),
                        info.getHasTransactions(),
                        info.getCleanedEndOffset() > 0,
                        requestedStart(info),
                        info.getReplacementsEndOffset()),
                ReadSession.of(connection, info),
                TransferReads.lastStableOffset(read),
                requestedStart(info),
                lineage(info));
    }
}
