// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

/**
 * Tells how much of a Kafka partition's log start retention or a trim has asked for. Kafka does not say why a start has risen, so this
 * takes the topic's configs from after each rise. It has no clock or I/O.
 */
final class StartCause {
    /** Kafka raises the start a moment after it shows that tiering is off. This is also the time between two checks without a rise. */
    static final long SETTLE_MS = 5_000;

    /** Tiering may have been on again between two checks that lie further apart. */
    static final long UNWATCHED_MS = 30_000;

    private long checkedOffset = -1;
    private long requestedOffset;
    private long checkedMs;
    private boolean wasOff;
    private long offSinceMs;

    boolean needsCheck(long startOffset, long nowMs) {
        return startOffset > checkedOffset || (wasOff && nowMs - checkedMs >= SETTLE_MS);
    }

    /** {@code isOff} if the configs are those of a topic whose tiering was turned off. */
    void onChecked(long startOffset, boolean isOff, long nowMs) {
        boolean staysOff = isOff && wasOff && nowMs - checkedMs <= UNWATCHED_MS;
        if (startOffset > checkedOffset && (!isOff || (staysOff && checkedMs - offSinceMs >= SETTLE_MS))) {
            requestedOffset = startOffset;
        }
        checkedOffset = Math.max(checkedOffset, startOffset);
        offSinceMs = staysOff ? offSinceMs : nowMs;
        wasOff = isOff;
        checkedMs = nowMs;
    }

    long requestedOffset() {
        return requestedOffset;
    }
}
