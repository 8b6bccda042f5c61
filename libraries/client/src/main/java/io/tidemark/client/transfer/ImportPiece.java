// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import io.tidemark.wire.ImportSplitter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One request of an import, and the state of its attempts. Once queued, it belongs to the import thread. */
final class ImportPiece {
    /** Several requests of this size fit the write budget of the smallest broker. */
    private static final int MAX_BYTES = 1 << 20;

    private static final int MAX_BATCHES = 4_096;

    final ImportRequest.Builder request;
    /** The log end that the first attempt expects. */
    final long baseOffset;
    /** Where the log ends after it; -1 for a query. */
    final long endOffset;

    final int sizeBytes;
    final CompletableFuture<Long> committed = new CompletableFuture<>();

    /** Null while it waits to be sent. */
    @Nullable
    CompletableFuture<ImportResponse> attempt;
    /** Whether an attempt with an unknown outcome may have moved the log end. */
    boolean maybeWritten;

    private ImportPiece(ImportRequest.Builder request, long endOffset) {
        this.request = request;
        this.baseOffset = request.getExpectedEndOffset();
        this.endOffset = endOffset;
        this.sizeBytes = request.getBatches().size();
    }

    static ImportPiece query() {
        return new ImportPiece(ImportRequest.newBuilder(), -1);
    }

    static List<ImportPiece> split(ImportChunk chunk) {
        RawBatches raw = chunk.batches();
        List<ByteBuffer> batches = raw.split();
        List<Long> times = raw.arrivalTimesMs();
        if (!times.isEmpty() && times.size() != batches.size()) {
            throw new IllegalArgumentException(batches.size() + " batches have " + times.size() + " arrival times");
        }
        // A short rest stays with its piece, so that a chunk just over the limit is one request.
        ImportSplitter.Limit limit = (offset, left) -> left <= MAX_BYTES * 3 / 2 ? Integer.MAX_VALUE : MAX_BYTES;
        List<ImportRequest.Builder> requests = batches.isEmpty()
                ? List.of(raw.toImport())
                : ImportSplitter.split(raw.bytes(), batches, times, raw.approximateEndOffset(), MAX_BATCHES, limit);
        List<ImportPiece> pieces = new ArrayList<>();
        long endOffset = chunk.expectedEndOffset();
        boolean startSent = false;
        for (ImportRequest.Builder request : requests) {
            request.setExpectedEndOffset(endOffset);
            endOffset = Math.max(endOffset, request.getEndOffset());
            request.clearEndOffset();
            if (pieces.size() == requests.size() - 1) {
                request.setEndOffset(chunk.fillToOffset());
                endOffset = Math.max(endOffset, Math.max(chunk.fillToOffset(), chunk.logStartOffset()));
            }
            if (!startSent && endOffset >= chunk.logStartOffset()) {
                // As early as possible, since raising it over the offsets of an earlier request counts as a deletion.
                request.setLogStartOffset(chunk.logStartOffset());
                startSent = true;
            }
            pieces.add(new ImportPiece(request, endOffset));
        }
        return pieces;
    }
}
