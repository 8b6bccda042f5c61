// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.record.CommitTimes;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.TransferInfo;
import io.tidemark.wire.TransferReads;
import java.util.OptionalLong;

/**
 * The outcome of reading one partition.
 *
 * @param from the requested position; the first batch may begin below it
 * @param next the position after the batches
 * @param response the broker's response, or only an error and its message
 * @param connection identifies the connection that served the read; empty if unknown
 */
public record ReadResult(
        Status status, ReadPosition from, ReadPosition next, FetchedPartition response, String connection) {
    /** A result from an unknown connection. */
    public ReadResult(Status status, ReadPosition from, ReadPosition next, FetchedPartition response) {
        this(status, from, next, response, "");
    }
    /** What the reader should do next. */
    public enum Status {
        /** Continue at {@code next}. There may be no batches. */
        OK,
        /** A transient error; try the same position after a pause. */
        RETRY,
        /** The offset is below the log start or, for a position without an epoch, above the log end. */
        OUT_OF_RANGE,
        /** The log was truncated below the position; see the response's {@code diverging_epoch}. */
        DIVERGED,
        /** The name no longer has this topic id: the topic was deleted, recreated or renamed. */
        TOPIC_GONE,
        /** Any other error, which a retry will not fix. */
        FAILED
    }

    static ReadResult error(Status status, ReadPosition from, ErrorCode error, String message) {
        return new ReadResult(
                status,
                from,
                from,
                FetchedPartition.newBuilder()
                        .setError(error)
                        .setErrorMessage(message)
                        .setHighWatermark(-1)
                        .setLogStartOffset(-1)
                        .build());
    }

    ReadResult servedBy(String served) {
        return new ReadResult(status, from, next, response, served);
    }

    /** The session that served a read with the status OK; see {@link HistoryCheck}. */
    public ReadSession session() {
        return ReadSession.of(connection, response.getTransfer());
    }

    /** The partition that was read. */
    public TransferPartition partition() {
        return from.partition();
    }

    /** Committed batches with verified checksums. They keep the whole response of their broker in memory. */
    public RawBatches batches() {
        TransferInfo info = response.getTransfer();
        return new RawBatches(response.getBatches(), info.getArrivalTimesMsList(), info.getApproximateEndOffset());
    }

    /** The first offset of the log; -1 if unknown. */
    public long logStartOffset() {
        return response.getLogStartOffset();
    }

    /** The end of the committed records, which can lag just after an election; -1 if unknown. */
    public long highWatermark() {
        return response.getHighWatermark();
    }

    /** The end of the records that can be read now: the high watermark, or the start of an open transaction. */
    public long lastStableOffset() {
        return TransferReads.lastStableOffset(response);
    }

    /** As {@link #completeUntilMs}, and no later batch has a commit time up to it either. */
    public long committedUntilMs() {
        return Math.max(
                0, completeUntilMs() - (response.getTransfer().getHasTransactions() ? CommitTimes.CLOCK_ERROR_MS : 0));
    }

    /** Every batch from {@code next} on has a later arrival time; 0 if unknown. Keep the largest value seen. */
    public long completeUntilMs() {
        return response.getTransfer().getCompleteUntilMs();
    }

    /** 0 if none of the batches lacks records. Otherwise the records that replaced them lie below this offset. */
    public long cleanedEndOffset() {
        return response.getTransfer().getCleanedEndOffset();
    }

    /** Where the leader had finished compacting before the read. A copy that starts here misses no tombstone below it. */
    public long compactedEndOffset() {
        return response.getTransfer().getCompactedEndOffset();
    }

    /** The final log end of a READ_ONLY or PROMOTING topic; empty until all in-sync replicas have confirmed it. */
    public OptionalLong sealedEndOffset() {
        TransferInfo info = response.getTransfer();
        return info.hasSealedEndOffset() ? OptionalLong.of(info.getSealedEndOffset()) : OptionalLong.empty();
    }

    /** Why the status is not OK. */
    public String message() {
        return status == Status.DIVERGED
                ? "the log was truncated to offset "
                        + response.getDivergingEpoch().getEndOffset() + " or below"
                : response.getErrorMessage();
    }

    /** The failure as an exception, for a reader that gives up. */
    public TidemarkException toException() {
        ErrorCode code = status == Status.DIVERGED ? ErrorCode.ERROR_CODE_OFFSET_OUT_OF_RANGE : response.getError();
        return new TidemarkException(
                code, "read " + partition() + " at offset " + from.offset() + ": " + message(), Outcome.NOT_WRITTEN);
    }
}
