// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.runtime.tier.TierJob;
import io.tidemark.engine.runtime.tier.TierService;
import io.tidemark.engine.tier.StoredCopy;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierPolicy;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.rate.ExponentialBackoff;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRecord;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets uploaded records leave a disk only after the store has just shown them to this broker. Local retention, the reset of a log and the
 * deletion of a removed replica all wait for it. Only on the thread that owns the {@link LocalCopy}.
 */
final class LocalDeletion {
    private static final Logger LOG = LoggerFactory.getLogger(LocalDeletion.class);
    private static final long RETRY_MS = 1_000;
    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(RETRY_MS, 60_000);

    /** How long a whole log waits for other brokers to supply what this one cannot: a lost root, or a newer row. */
    private static final long PATIENCE_MS = 30_000;

    private static final long NEVER = Long.MAX_VALUE;

    private final LocalCopy copy;
    private final TierService service;
    private final ReplicaRepair repair;
    private final Consumer<StoredCopy.Result> receiver;

    /** The end of the records that the checks of the current {@link #release} have found. */
    private long releasedOffset;

    /** Counts the releases, so that a check serves only the one that started it. */
    private int releases;

    /** The lost object at which the release stands, and since when it has made no progress. */
    private String lostKey = "";

    private long stuckSinceMs = NEVER;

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
    private boolean isStoreUnavailable;
    private String error = "";

    /** What becomes of a whole log. */
    enum Verdict {
        WAIT,
        DELETE,
        /** It has records that the store lacks, and that cannot be uploaded. */
        QUARANTINE
    }

    /** @param receiver gets the result of each check */
    LocalDeletion(LocalCopy copy, TierService service, LongSupplier wallMs, Consumer<StoredCopy.Result> receiver) {
        this.copy = copy;
        this.service = service;
        this.repair = new ReplicaRepair(copy, service, wallMs);
        this.receiver = receiver;
    }

    /** Knows the losses that the checks have found. The caller runs it unless the broker leads. */
    ReplicaRepair repair() {
        return repair;
    }

    /** Why the disk keeps records that it would delete; empty if it does not. */
    String error() {
        return error;
    }

    /** Whether the last check could not reach the store. */
    boolean isStoreUnavailable() {
        return isStoreUnavailable;
    }

    /** The offset below which records may leave the disk now. If there are none, it starts to check those that local retention wants. */
    long permit(TierContent content, long localStart, long wantedOffset, long nowMs) {
        long permitted = verifiedPartOf(wantedOffset);
        verifiedOffset = 0;
        if (wantedOffset <= localStart) {
            clearFailures();
        } else if (permitted <= localStart
                && (wantedOffset > readEndOffset || nowMs >= rereadMs || service.space() != TierPolicy.Space.PLENTY)) {
            start(content, localStart, wantedOffset, true, nowMs, result -> verifiedOffset = result.endOffset());
        }
        return permitted;
    }

    private long verifiedPartOf(long offset) {
        return Math.min(offset, verifiedOffset);
    }

    /**
     * Checks the next part of a log that is to be discarded as a whole. The caller repeats this while the verdict is to wait.
     *
     * @param endOffset other disks have the records from here on
     * @param readsBlocks false to read only the footers
     */
    Verdict release(TierRecord row, TopicImage topic, long endOffset, boolean readsBlocks, long nowMs) {
        TierContent content = row.getClosed() ? Tiers.emptyAt(0) : row.getContent();
        long fromOffset = Math.max(
                releasedOffset, Math.max(content.getStartOffset(), copy.log().logStartOffset()));
        long toOffset = Math.min(endOffset, copy.log().logEndOffset());
        if (isReleased(fromOffset, toOffset)) {
            clearFailures();
            return Verdict.DELETE;
        }
        boolean isUnlisted = fromOffset >= content.getEndOffset();
        if (isUnlisted) {
            stuckSinceMs = Math.min(stuckSinceMs, nowMs);
        } else {
            int release = releases;
            start(content, fromOffset, toOffset, readsBlocks, nowMs, result -> {
                if (release == releases) {
                    onReleased(result, fromOffset, nowMs);
                }
            });
        }
        if (!lostKey.isEmpty()) {
            repair.report(lostKey, row, topic, nowMs);
        }
        boolean isStuck = isUnlisted || (!lostKey.isEmpty() && repair.cannotReplace(lostKey));
        return isStuck && stuckSinceMs <= nowMs - PATIENCE_MS ? Verdict.QUARANTINE : Verdict.WAIT;
    }

    private static boolean isReleased(long fromOffset, long toOffset) {
        return fromOffset >= toOffset;
    }

    private void onReleased(StoredCopy.Result result, long fromOffset, long nowMs) {
        StoredCopy.Loss loss = result.loss();
        releasedOffset = result.endOffset();
        lostKey = loss == null ? "" : loss.key();
        stuckSinceMs = releasedOffset > fromOffset ? NEVER : Math.min(stuckSinceMs, nowMs);
    }

    /** Forgets the progress of {@link #release}. */
    void restartRelease() {
        releases++;
        releasedOffset = 0;
        lostKey = "";
        stuckSinceMs = NEVER;
    }

    private void start(
            TierContent content,
            long fromOffset,
            long toOffset,
            boolean readsBlocks,
            long nowMs,
            Consumer<StoredCopy.Result> user) {
        if (isBusy || (nowMs < dueMs && content.getRootKey().equals(failedRootKey))) {
            return;
        }
        int leaderEpoch = copy.replica().leaderEpoch();
        AtomicReference<StoredCopy.@Nullable Result> result = new AtomicReference<>();
        TierJob job = tier -> {
            result.set(tier.verify(content, fromOffset, toOffset, readsBlocks));
            return new TierJob.Done(null, null);
        };
        try {
            service.attached().run(job, step -> copy.owner().accept(endedMs -> {
                isBusy = false;
                if (step instanceof TierJob.Failed failed) {
                    onUnavailable(content, fromOffset, failed.cause(), endedMs);
                } else if (leaderEpoch == copy.replica().leaderEpoch()) {
                    // A failback may have replaced the records since.
                    user.accept(Objects.requireNonNull(result.get()));
                    onResult(content, Objects.requireNonNull(result.get()), endedMs);
                }
            }));
            isBusy = true;
        } catch (TierException detached) {
            onUnavailable(content, fromOffset, detached, nowMs);
        }
    }

    private void onResult(TierContent content, StoredCopy.Result result, long nowMs) {
        isStoreUnavailable = false;
        StoredCopy.Loss loss = result.loss();
        if (loss == null) {
            readEndOffset = result.endOffset();
            rereadMs = nowMs + service.paceMs();
            clearFailures();
        } else {
            repair.onLoss(loss.key());
            onFailure(
                    content,
                    "this broker keeps the offsets from " + result.endOffset()
                            + " until they are uploaded again, because " + loss.message()
                            + "; its disk may have the only copy, so do not trim the partition",
                    nowMs);
        }
        receiver.accept(result);
    }

    private void clearFailures() {
        failures = 0;
        error = "";
    }

    private void onUnavailable(TierContent content, long fromOffset, Exception cause, long nowMs) {
        isStoreUnavailable = true;
        onFailure(
                content,
                "this broker keeps the offsets from " + fromOffset + " on its disk until the store confirms them: "
                        + cause.getMessage(),
                nowMs);
        dueMs = Math.min(dueMs, nowMs + 8 * RETRY_MS);
    }

    /** One failure proves little, because a follower's row may be out of date. */
    private void onFailure(TierContent content, String message, long nowMs) {
        if (failures == 1) {
            LOG.warn("{}: {}", copy.label().get(), message);
        }
        error = failures == 0 ? "" : message;
        failedRootKey = content.getRootKey();
        dueMs = nowMs + BACKOFF.afterFailuresMs(failures++);
    }
}
