// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.source;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.source.BackupSource.Position;
import io.tidemark.backup.source.BackupSource.Read;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.transfer.EpochId;
import io.tidemark.client.transfer.RawBatches;
import io.tidemark.client.transfer.ReadPosition;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.client.transfer.TransferClient;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.HistoryPosition;
import io.tidemark.v1.TransferInfo;
import io.tidemark.wire.TransferReads;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Reads the backup's positions from the partition leaders, and says what each response means. */
final class LeaderReads implements AutoCloseable {
    private final ReadAhead fetches;

    LeaderReads(TransferClient client) {
        this.fetches = new ReadAhead(client);
    }

    Map<Position, Read> read(List<Position> positions, int maxBytes, int brokerCount) {
        return toReads(
                fetches.read(positions.stream().map(LeaderReads::toClient).toList(), maxBytes, brokerCount));
    }

    Map<Position, Read> drain() {
        return toReads(fetches.drain());
    }

    private static Map<Position, Read> toReads(List<ReadResult> results) {
        Map<Position, Read> reads = new LinkedHashMap<>();
        results.forEach(result -> reads.put(fromClient(result.from()), toRead(result)));
        return reads;
    }

    void setReadAhead(int renewalMs) {
        fetches.setRenewal(renewalMs);
    }

    /** Stops reading ahead in the topics that were deleted or renamed. */
    void onListing(Map<UUID, TopicSettings> topics) {
        fetches.retain(partition -> {
            TopicSettings topic = topics.get(TopicIds.of(partition.topicId()));
            return topic != null && topic.name().equals(partition.topic());
        });
    }

    @Override
    public void close() {
        fetches.close();
    }

    private static Read toRead(ReadResult result) {
        return switch (TransferReads.outcome(result.from().offset(), result.response())) {
            case RECORDS, BELOW_START -> records(result);
            case DIVERGED -> new BackupSource.Diverged();
            case FAILED ->
                new BackupSource.Unavailable(
                        result.message(),
                        CallFault.isAccessFailure(result.response().getError()));
        };
    }

    private static Read records(ReadResult result) {
        TransferInfo info = result.response().getTransfer();
        RawBatches raw = result.batches();
        Iterator<Long> times = raw.arrivalTimesMs().iterator();
        List<ArrivedBatch> batches = new ArrayList<>();
        raw.split().forEach(batch -> batches.add(new ArrivedBatch(batch, times.next())));
        return new BackupSource.Records(
                batches,
                result.logStartOffset(),
                result.lastStableOffset(),
                result.cleanedEndOffset(),
                raw.approximateEndOffset(),
                result.committedUntilMs(),
                result.compactedEndOffset(),
                result.status() == ReadResult.Status.OK ? result.session() : null,
                result.lastStableOffset() < result.highWatermark(),
                new BackupSource.Identity(
                        info.hasPosition() ? EpochId.of(info.getPosition()) : null, info.getKeepsCopiedAt()));
    }

    private static ReadPosition toClient(Position position) {
        EpochId id = position.epochId();
        return new ReadPosition(
                new TransferPartition(position.topic(), TopicIds.bytes(position.topicId()), position.partition()),
                position.offset(),
                position.lastLeaderEpoch(),
                id == null ? null : id.position());
    }

    private static Position fromClient(ReadPosition position) {
        TransferPartition partition = position.partition();
        HistoryPosition copiedAt = position.copiedAt();
        return new Position(
                TopicIds.of(partition.topicId()),
                partition.topic(),
                partition.partition(),
                position.offset(),
                position.lastEpoch(),
                copiedAt == null ? null : EpochId.of(copiedAt));
    }
}
