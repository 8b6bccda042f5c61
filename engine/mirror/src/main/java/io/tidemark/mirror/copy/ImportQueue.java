// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.engine.request.WireIds;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import io.tidemark.wire.ImportSplitter;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The local side of a partition's copy: fetched chunks, and the one import in flight. Every import names the log end that it
 * expects. After a failure the queue is dropped and the log end is queried again, so nothing is lost or written twice.
 */
final class ImportQueue {
    private static final int TIMEOUT_MS = 5_000;
    private static final int BATCHES_MAX = 2_048;

    private final ImportRequest query;
    private final Deque<Chunk> chunks = new ArrayDeque<>();
    private @Nullable Chunk importing;
    private boolean inFlight;
    private boolean positioned;
    private long committedOffset = -1;
    private long logStartOffset;
    private long endOffset;
    private long relayedMs;

    /** An import that may be sent once the checkpoint with this sequence number is stored. */
    private record Chunk(ImportRequest.Builder request, long sequence, Buffers.Buffer buffer) {}

    ImportQueue(CopyTask task) {
        query = ImportRequest.newBuilder()
                .setTopicId(WireIds.toWire(task.key().topicId()))
                .setPartition(task.key().partition())
                .setOwner(task.owner())
                .setLeaderEpoch(task.leaderEpoch())
                .setTimeoutMs(TIMEOUT_MS)
                .build();
    }

    /** The local high watermark; -1 before the first response. */
    long committedOffset() {
        return committedOffset;
    }

    /** The log end once all chunks are imported. */
    long endOffset() {
        return endOffset;
    }

    long logStartOffset() {
        return logStartOffset;
    }

    boolean isPositioned() {
        return positioned;
    }

    /** Whether at most one response waits, so that the next one may be fetched ahead. */
    boolean hasRoom() {
        return positioned
                && (chunks.isEmpty()
                        || chunks.getFirst().buffer().equals(chunks.getLast().buffer()));
    }

    /** Queues an import that continues at {@link #endOffset}. */
    void add(ImportRequest.Builder request, long sequence, Buffers.Buffer buffer) {
        chunks.addLast(new Chunk(request.mergeFrom(query).setExpectedEndOffset(endOffset), sequence, buffer.retain()));
        endOffset = request.getEndOffset();
    }

    /** Queues the leading {@code batches} of a response. Those below {@code singlyBelowOffset} get one import each. */
    void addAll(
            SourceRead.Records records,
            List<ByteBuffer> batches,
            int chunkBytes,
            long singlyBelowOffset,
            long sequence,
            Buffers.Buffer buffer) {
        SourceRead.History history = records.history();
        ImportSplitter.split(
                        UnsafeByteOperations.unsafeWrap(records.batches()),
                        batches,
                        history == null ? List.of() : history.arrivalTimesMs(),
                        history == null ? 0 : history.approximateEndOffset(),
                        BATCHES_MAX,
                        (offset, left) -> offset < singlyBelowOffset ? 0 : chunkBytes)
                .forEach(request -> add(request, sequence, buffer));
    }

    /** The import to send now, if any. An idle queue passes its recovery point on once that has advanced by {@code relayMs}. */
    @Nullable
    ImportRequest poll(Checkpoint checkpoint, long sourceStartOffset, long completeUntilMs, long relayMs) {
        if (inFlight) {
            return null;
        } else if (!positioned) {
            inFlight = true;
            return query;
        }
        ImportRequest.Builder request;
        if (!chunks.isEmpty() && checkpoint.isStored(chunks.getFirst().sequence())) {
            importing = chunks.removeFirst();
            request = importing.request();
        } else if (Math.min(sourceStartOffset, committedOffset) > logStartOffset
                || completeUntilMs - relayedMs >= relayMs) {
            request = query.toBuilder().setExpectedEndOffset(committedOffset).setEndOffset(committedOffset);
        } else {
            return null;
        }
        inFlight = true;
        relayedMs = completeUntilMs;
        return request.setLogStartOffset(Math.min(sourceStartOffset, request.getEndOffset()))
                .setCompleteUntilMs(completeUntilMs)
                .build();
    }

    void onResponse(ImportResponse response) {
        inFlight = false;
        if (importing != null && positioned && response.getError() == ErrorCode.ERROR_CODE_OVERLOADED) {
            // Nothing was written, and fetching the batches again would add to the load.
            chunks.addFirst(importing);
            importing = null;
            return;
        }
        if (importing != null) {
            importing.buffer().release();
            importing = null;
        }
        if (response.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            clear();
            return;
        }
        committedOffset = response.getEndOffset();
        logStartOffset = Math.max(logStartOffset, response.getLogStartOffset());
        if (!positioned) {
            positioned = true;
            endOffset = committedOffset;
        }
    }

    /** Whether neither the log nor the queue has an offset at or above the source's log start. */
    boolean isEmptyFrom(long sourceStartOffset) {
        return endOffset <= Math.max(logStartOffset, sourceStartOffset);
    }

    void clear() {
        positioned = false;
        chunks.forEach(chunk -> chunk.buffer().release());
        chunks.clear();
    }
}
