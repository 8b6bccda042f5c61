// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer.share;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.v1.ErrorCode;
import io.tidemark.wire.ErrorMessages;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The failures that a share consumer has yet to report. It keeps the first of each kind. Not thread-safe. */
public final class ShareFailures {
    private static final Logger LOG = LoggerFactory.getLogger(ShareFailures.class);
    private static final long WARNING_INTERVAL_MS = 30_000;

    private final String groupId;
    private @Nullable TidemarkException refusal;
    private @Nullable TidemarkException firstLoss;
    private long losses;
    private long nextWarningMs = Long.MIN_VALUE;
    private boolean mayBeApplied;

    ShareFailures(String groupId) {
        this.groupId = groupId;
    }

    /** Whether retrying cannot overcome an error. */
    public static boolean isPermanent(ErrorCode error) {
        return CallFault.isAccessFailure(error)
                || error == ErrorCode.ERROR_CODE_INVALID_REQUEST
                || error == ErrorCode.ERROR_CODE_GROUP_NOT_FOUND
                || error == ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL;
    }

    /** The verdicts on these records have failed. */
    void onLost(List<? extends ShareDelivery<?>> records, ErrorCode error, String reason, Outcome outcome) {
        if (records.isEmpty()) {
            return;
        }
        String text =
                "acknowledge " + records.get(0) + " in share group " + groupId + ": " + ErrorMessages.of(error, reason);
        LOG.warn("Failed to {}; {} records may be delivered again", text, records.size());
        firstLoss = firstLoss != null ? firstLoss : new TidemarkException(error, text, outcome);
        losses += records.size();
        mayBeApplied |= outcome != Outcome.NOT_WRITTEN;
    }

    /** The broker counts a delivery of these records, which no poll has returned. */
    void onUnseenLost(List<? extends ShareDelivery<?>> records, String reason) {
        if (!records.isEmpty()) {
            LOG.warn(
                    "Share group {} counts a delivery of {} records that no poll returned, starting with {}: {}",
                    groupId,
                    records.size(),
                    records.get(0),
                    reason);
        }
    }

    /** A fetch has failed, and is retried. The application learns of it only if that cannot help. */
    void onFetchFailed(ErrorCode error, String reason) {
        if (isPermanent(error)) {
            onRefused(error, reason);
        } else if (isLimit(error) && MonotonicClock.nowMs() >= nextWarningMs) {
            nextWarningMs = MonotonicClock.nowMs() + WARNING_INTERVAL_MS;
            LOG.warn("A broker refuses to deliver to share group {}; retrying: {}", groupId, reason);
        } else {
            LOG.debug("A fetch for share group {} failed with {}; retrying: {}", groupId, error, reason);
        }
    }

    private static boolean isLimit(ErrorCode error) {
        return error == ErrorCode.ERROR_CODE_SHARE_SESSION_LIMIT_REACHED
                || error == ErrorCode.ERROR_CODE_GROUP_MAX_SIZE_REACHED;
    }

    void onRefused(ErrorCode error, String reason) {
        if (refusal == null) {
            refusal = new TidemarkException(
                    error, "fetch for share group " + groupId + ": " + reason, Outcome.NOT_WRITTEN);
        }
    }

    void throwRefusal() {
        TidemarkException thrown = refusal;
        refusal = null;
        if (thrown != null) {
            throw thrown;
        }
    }

    /** Throws if any of the {@code total} verdicts since the last call has failed. */
    void throwLosses(long total) {
        TidemarkException first = firstLoss;
        long count = losses;
        Outcome outcome = mayBeApplied || count < total ? Outcome.UNKNOWN : Outcome.NOT_WRITTEN;
        firstLoss = null;
        losses = 0;
        mayBeApplied = false;
        if (first != null) {
            throw new TidemarkException(
                    first.code(),
                    first.getMessage() + "; " + count + " of " + total
                            + " acknowledgements failed, and their records may be delivered again",
                    outcome);
        }
    }
}
