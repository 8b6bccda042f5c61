// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.runtime.internal.tier.TierJob;
import io.tidemark.engine.runtime.internal.tier.TierService;
import io.tidemark.engine.tier.internal.StoredCopy;
import io.tidemark.engine.tier.internal.TierException;
import io.tidemark.engine.tier.internal.TierPolicy;
import io.tidemark.v1.TierContent;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets a replica's local retention delete only the records that the store has just shown to this broker. Shard thread only. */
final class LocalDeletion {
    private static final Logger LOG = LoggerFactory.getLogger(LocalDeletion.class);
    private static final long RETRY_MS = 1_000;
    private static final long RETRY_MAX_MS = 60_000;

    private final PartitionHost host;
    private final TierService service;
    private final Consumer<StoredCopy.Result> receiver;

    /** The end of the records that the last check has found, until it is used. */
    private long verifiedOffset;

    /** The root of the last check that failed. Another root is checked without waiting for {@link #dueMs}. */
    private String failedRootKey = "";

    /** The end of the objects that the last check has read. Small segments must not have them read again before {@link #rereadMs}. */
    private long readEndOffset;

    private long rereadMs = Long.MIN_VALUE;
    private long dueMs = Long.MIN_VALUE;
    private int failures;
    private boolean isBusy;
    private String error = "";

    /** @param receiver gets the result of each check */
    LocalDeletion(PartitionHost host, TierService service, Consumer<StoredCopy.Result> receiver) {
        this.host = host;
        this.service = service;
        this.receiver = receiver;
    }

    /** Why the disk keeps records that are past the local retention; empty if it does not. */
    String error() {
        return error;
    }

    /**
     * The offset below which records may leave the disk now. If there are none, it starts to check those that local retention wants.
     *
     * @param readsBlocks whether to read the objects in full
     */
    long permit(TierContent content, long localStart, long wantedOffset, boolean readsBlocks, long nowMs) {
        long permitted = verifiedPartOf(wantedOffset);
        verifiedOffset = 0;
        if (wantedOffset <= localStart) {
            failures = 0;
            error = "";
        } else if (permitted <= localStart
                && !isBusy
                && (wantedOffset > readEndOffset || nowMs >= rereadMs || service.space() != TierPolicy.Space.PLENTY)
                && (nowMs >= dueMs || !content.getRootKey().equals(failedRootKey))) {
            start(content, localStart, wantedOffset, readsBlocks, nowMs);
        }
        return permitted;
    }

    private long verifiedPartOf(long offset) {
        return Math.min(offset, verifiedOffset);
    }

    private void start(TierContent content, long fromOffset, long toOffset, boolean readsBlocks, long nowMs) {
        int leaderEpoch = host.replica.leaderEpoch();
        AtomicReference<StoredCopy.@Nullable Result> result = new AtomicReference<>();
        TierJob job = tier -> {
            result.set(tier.verify(content, fromOffset, toOffset, readsBlocks));
            return new TierJob.Done(null, null);
        };
        try {
            service.attached()
                    .run(
                            job,
                            step -> host.log.deliver((same, endedMs) -> {
                                isBusy = false;
                                if (step instanceof TierJob.Failed failed) {
                                    onUnavailable(content, fromOffset, failed.cause(), endedMs);
                                } else if (leaderEpoch == host.replica.leaderEpoch()) {
                                    // A failback may have replaced the records since.
                                    onResult(content, Objects.requireNonNull(result.get()), endedMs);
                                }
                            }));
            isBusy = true;
        } catch (TierException detached) {
            onUnavailable(content, fromOffset, detached, nowMs);
        }
    }

    private void onResult(TierContent content, StoredCopy.Result result, long nowMs) {
        verifiedOffset = result.endOffset();
        StoredCopy.Loss loss = result.loss();
        if (loss == null) {
            readEndOffset = result.endOffset();
            rereadMs = nowMs + service.paceMs();
            failures = 0;
            error = "";
        } else {
            onFailure(
                    content,
                    "this broker keeps offsets " + result.endOffset() + " to " + (loss.endOffset() - 1)
                            + " beyond the local retention, because " + loss.message() + "; its disk may have the only"
                            + " copy, so do not trim or reassign the partition, and let this broker lead it if the"
                            + " leader does not upload them again",
                    nowMs);
        }
        receiver.accept(result);
    }

    private void onUnavailable(TierContent content, long fromOffset, Exception cause, long nowMs) {
        onFailure(
                content,
                "this broker keeps the offsets from " + fromOffset + " beyond the local retention until the store"
                        + " confirms them: " + cause.getMessage(),
                nowMs);
        dueMs = Math.min(dueMs, nowMs + 8 * RETRY_MS);
    }

    /** One failure proves little, because a follower's row may be out of date. */
    private void onFailure(TierContent content, String message, long nowMs) {
        if (failures == 1) {
            LOG.warn("{}: {}", host.label(), message);
        }
        error = failures == 0 ? "" : message;
        failedRootKey = content.getRootKey();
        dueMs = nowMs + Math.min(RETRY_MAX_MS, RETRY_MS << Math.min(failures++, 8));
    }
}
