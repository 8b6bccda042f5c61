// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.Backoff;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ImportResponse;
import io.tidemark.wire.ErrorMessages;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The imports of one partition. Outcomes are handled in order, and after a failure everything in flight is sent again; the
 * expected end makes that safe. Import thread only.
 */
final class ImportQueue {
    private static final int MAX_IN_FLIGHT = 3;
    private static final long NEVER = Long.MAX_VALUE;

    private final Deque<ImportPiece> pieces = new ArrayDeque<>();
    private final TransferPartition partition;
    private final Sender sender;
    private final int timeoutMs;
    private final Backoff backoff = new Backoff(10, 500);
    private long failingSinceMs = NEVER;
    private long refusedSinceMs = NEVER;
    private long sentEndOffset;

    /** Starts attempts. */
    interface Sender {
        /** Null if too much is in flight. The future never fails. */
        @Nullable
        CompletableFuture<ImportResponse> trySend(TransferPartition partition, ImportPiece piece);
    }

    ImportQueue(TransferPartition partition, Sender sender, int timeoutMs) {
        this.partition = partition;
        this.sender = sender;
        this.timeoutMs = timeoutMs;
    }

    void add(List<ImportPiece> more) {
        pieces.addAll(more);
    }

    boolean isEmpty() {
        return pieces.isEmpty();
    }

    /** Handles the responses that have arrived, then sends what it may. */
    void advance(long nowMs) {
        for (ImportPiece head = pieces.peek();
                head != null && head.attempt != null && head.attempt.isDone();
                head = pieces.peek()) {
            ImportResponse response = head.attempt.join();
            head.attempt = null;
            if (response.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED) {
                pieces.remove();
                backoff.reset();
                failingSinceMs = NEVER;
                refusedSinceMs = NEVER;
                head.committed.complete(head.endOffset < 0 ? response.getEndOffset() : head.endOffset);
            } else {
                onFailure(head, response, nowMs);
            }
        }
        if (backoff.isOver(nowMs)) {
            send();
        }
    }

    private void send() {
        int window = failingSinceMs == NEVER ? MAX_IN_FLIGHT : 1;
        int index = 0;
        for (ImportPiece piece : pieces) {
            // The expected end cannot order a request that does not move the log end.
            boolean alone = piece.endOffset <= piece.request.getExpectedEndOffset();
            if (piece.attempt == null && (index == 0 || !alone)) {
                piece.request.setPipelined(index > 0);
                piece.attempt = sender.trySend(partition, piece);
            }
            if (piece.attempt == null) {
                return;
            }
            sentEndOffset = Math.max(sentEndOffset, piece.endOffset);
            if (alone || ++index == window) {
                return;
            }
        }
    }

    private void onFailure(ImportPiece head, ImportResponse response, long nowMs) {
        head.maybeWritten |= response.getAppended();
        for (ImportPiece piece : pieces) {
            piece.maybeWritten |= piece.attempt != null;
            piece.attempt = null;
        }
        failingSinceMs = Math.min(failingSinceMs, nowMs);
        if (!prepareRetry(head, response, nowMs)) {
            fail(response.getError(), response.getErrorMessage());
        } else if (nowMs - failingSinceMs >= timeoutMs) {
            fail(
                    response.getError(),
                    "no progress in " + timeoutMs + " ms: "
                            + ErrorMessages.of(response.getError(), response.getErrorMessage()));
        } else {
            backoff.onFailure(nowMs);
        }
    }

    private boolean prepareRetry(ImportPiece head, ImportResponse response, long nowMs) {
        ErrorCode error = response.getError();
        if (Routes.isMissingTopic(error) || error == ErrorCode.ERROR_CODE_IMPORT_FENCED) {
            refusedSinceMs = Math.min(refusedSinceMs, nowMs);
            return nowMs - refusedSinceMs < Routes.METADATA_LAG_MS;
        }
        refusedSinceMs = NEVER;
        if (error != ErrorCode.ERROR_CODE_UNEXPECTED_LOG_END) {
            return Routes.isTransient(error);
        }
        long actualEnd = response.getEndOffset();
        if (head.maybeWritten && actualEnd >= head.baseOffset && actualEnd <= sentEndOffset) {
            // Earlier attempts wrote this much. The broker skips it, and responds once it is committed.
            head.request.setExpectedEndOffset(actualEnd);
            return true;
        }
        return head.request.getPipelined();
    }

    void fail(ErrorCode error, String reason) {
        for (ImportPiece piece = pieces.poll(); piece != null; piece = pieces.poll()) {
            // Earlier pieces of the same chunk may be committed.
            piece.committed.completeExceptionally(
                    new TidemarkException(error, "import into " + partition + ": " + reason, Outcome.UNKNOWN));
        }
    }
}
