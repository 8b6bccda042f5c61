// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.client.transfer.ReadSession;
import io.tidemark.engine.replication.EpochHistory;
import io.tidemark.mirror.source.SourceFetch;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Batches;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.Compression;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.HistoryPosition;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A partition's committed batches in memory, readable as a source and writable as a mirror. */
final class ModelLog {
    final List<ByteBuffer> batches = new ArrayList<>();
    long start;
    long requestedStart = Long.MAX_VALUE;

    /** Whether the responding leader finds every position beyond its log end. */
    boolean endsEarlier;

    /** Whether a position beyond the log end is out of range even without an epoch. */
    boolean checksRange;

    boolean isFull;
    long end;
    long compactedEnd;
    /** Batches below it lack records, even while the pass that removed them is still running. */
    long sparseEnd;

    long completeUntilMs;
    int epoch;
    int restarts;

    /** Null unless the cluster records its terms: after which time it has lost the batches of earlier terms. */
    @Nullable
    Long lostAfterMs;

    /** Where an open transaction begins. */
    long openOffset = Long.MAX_VALUE;

    /** Below the end while a new leader has not heard from its followers. */
    long highWatermark = Long.MAX_VALUE;

    void append(int count, int valueBytes) {
        for (int i = 0; i < count; i++) {
            BatchBuilder batch = new BatchBuilder(Compression.NONE);
            batch.append(restarts * 1_000_000_000L + epoch * 1_000_000L + end, null, new byte[valueBytes], List.of());
            batches.add(batch.build(end++, epoch));
        }
    }

    void appendExpiredTombstone() {
        batches.add(CompactedBatches.placeholder(end, end + 1, epoch, true));
        compactedEnd = ++end;
    }

    void electUncleanly(long newEnd) {
        batches.removeIf(batch -> RecordBatch.baseOffset(batch) >= newEnd);
        end = newEnd;
        epoch++;
    }

    /** A start from older data, after which the same leader epoch is used again. */
    void rollBack(long newEnd) {
        batches.removeIf(batch -> RecordBatch.baseOffset(batch) >= newEnd);
        end = newEnd;
        restarts++;
    }

    long stableOffset() {
        return Math.min(Math.min(end, highWatermark), openOffset);
    }

    List<ByteBuffer> live() {
        return batches.stream()
                .filter(batch -> RecordBatch.endOffset(batch) > start)
                .toList();
    }

    SourceRead read(SourceFetch.Position position, int maxBytes, boolean first, SourceRead.@Nullable History history) {
        if (endsEarlier || (checksRange && position.offset() > end)) {
            return new SourceRead.Diverged(position.offset() - 1);
        }
        if (position.offset() < start) {
            return new SourceRead.BelowStart(start, requestedStart, lineage(position));
        }
        if (position.lastEpoch() >= 0) {
            EpochHistory.End known = Objects.requireNonNull(epochs().endOffsetFor(position.lastEpoch(), end));
            if (known.leaderEpoch() < position.lastEpoch() || known.endOffset() < position.offset()) {
                return new SourceRead.Diverged(known.endOffset(), known.leaderEpoch());
            }
        }
        ByteString found = ByteString.EMPTY;
        for (ByteBuffer batch : batches) {
            if (RecordBatch.endOffset(batch) > position.offset()
                    && RecordBatch.baseOffset(batch) < Math.min(highWatermark, openOffset)) {
                if (found.size() + batch.remaining() > maxBytes && !(first && found.isEmpty())) {
                    break;
                }
                found = found.concat(ByteString.copyFrom(batch.duplicate()));
            }
        }
        return new SourceRead.Records(
                ByteBuffer.wrap(found.toByteArray()),
                start,
                Math.min(end, highWatermark),
                lostAfterMs == null ? history : timed(found),
                new ReadSession("connection " + restarts, epoch, 0),
                stableOffset(),
                history == null ? Long.MAX_VALUE : history.requestedStartOffset(),
                lineage(position));
    }

    /** A batch arrives at its timestamp, plus 1. */
    private static SourceRead.History timed(ByteString found) {
        List<Long> arrivalsMs = Batches.split(ByteBuffer.wrap(found.toByteArray())).stream()
                .map(batch -> RecordBatch.maxTimestampMs(batch) + 1)
                .toList();
        return new SourceRead.History(arrivalsMs, 0, 0, 0, false, false, Long.MAX_VALUE, 0);
    }

    private SourceRead.@Nullable Lineage lineage(SourceFetch.Position position) {
        HistoryPosition now =
                HistoryPosition.newBuilder().setTermId(restarts + 1L).build();
        boolean isEarlier = position.copiedAt() != null && !now.equals(position.copiedAt());
        return lostAfterMs == null
                ? null
                : new SourceRead.Lineage(now, isEarlier ? lostAfterMs : Long.MAX_VALUE, false);
    }

    private EpochHistory epochs() {
        EpochHistory epochs = new EpochHistory();
        for (ByteBuffer batch : batches) {
            if (RecordBatch.leaderEpoch(batch) > epochs.latest().orElse(-1)) {
                epochs.assign(RecordBatch.leaderEpoch(batch), RecordBatch.baseOffset(batch));
            }
        }
        if (epoch > epochs.latest().orElse(-1)) {
            epochs.assign(epoch, end);
        }
        epochs.truncateFromStart(start);
        return epochs;
    }

    ImportResponse write(ImportRequest request) {
        List<ByteBuffer> added =
                Batches.split(ByteBuffer.wrap(request.getBatches().toByteArray()));
        if (!added.stream().allMatch(Crc::matches)) {
            return ImportResponse.newBuilder()
                    .setError(ErrorCode.ERROR_CODE_CORRUPT_BATCH)
                    .build();
        } else if (request.hasExpectedEndOffset() && request.getExpectedEndOffset() != end) {
            return ImportResponse.newBuilder()
                    .setError(ErrorCode.ERROR_CODE_UNEXPECTED_LOG_END)
                    .build();
        }
        if (isFull && !added.isEmpty()) {
            return ImportResponse.newBuilder()
                    .setError(ErrorCode.ERROR_CODE_DISK_FULL)
                    .build();
        }
        batches.addAll(added);
        completeUntilMs = Math.max(completeUntilMs, request.getCompleteUntilMs());
        end = Math.max(end, request.getEndOffset());
        start = Math.max(start, request.getLogStartOffset());
        assertThat(start).isLessThanOrEqualTo(end);
        return ImportResponse.newBuilder()
                .setEndOffset(end)
                .setLogStartOffset(start)
                .build();
    }
}
