// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.image.FeatureLevel;

/**
 * Decides when the controller raises the feature level by itself: once every node has supported the latest level for a time. Until
 * then the older release can return. Times are milliseconds of one monotonic clock.
 */
public final class UpgradeTimer {
    private final long delayMs;
    private boolean isRunning;
    private long sinceMs;

    public UpgradeTimer(long delayMs) {
        this.delayMs = delayMs;
    }

    /** Starts again, because an older node may have run unobserved. */
    public void reset() {
        isRunning = false;
    }

    /**
     * Takes the result of a poll, and returns whether to raise the level now.
     *
     * @param supportedLevel the highest level of all registered brokers and of the voters that responded
     * @param hasEveryVoter whether all voters responded; a silent one postpones the upgrade, but does not restart the wait
     */
    public boolean isDue(int supportedLevel, boolean hasEveryVoter, long nowMs) {
        if (supportedLevel < FeatureLevel.LATEST) {
            reset();
        } else if (!isRunning && hasEveryVoter) {
            isRunning = true;
            sinceMs = nowMs;
        }
        return isRunning && hasEveryVoter && nowMs - sinceMs >= delayMs;
    }
}
