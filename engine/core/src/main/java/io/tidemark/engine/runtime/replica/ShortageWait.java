// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.replica;

import io.tidemark.disk.Descriptors;
import io.tidemark.engine.log.Shortage;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets a starting broker wait for file descriptors. A log that it cannot read before it registers counts as having lost records,
 * which can cost a partition its last eligible leader. One thread.
 */
public final class ShortageWait {
    /** Ten seconds for all logs together. */
    public static final int PAUSES_MAX = 100;

    private static final long PAUSE_MS = 100;

    private int pausesLeft;

    public ShortageWait(int pauses) {
        this.pausesLeft = pauses;
    }

    /** Pauses and returns true if the failed step is worth repeating. Without any descriptors the broker could not register, so that time is not limited. */
    public boolean pausesAfter(@Nullable IOException failure) {
        if (failure == null || !Shortage.isOfProcess(failure) || (Descriptors.areAvailable() && pausesLeft-- <= 0)) {
            return false;
        }
        try {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
            return true;
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
