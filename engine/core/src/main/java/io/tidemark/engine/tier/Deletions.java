// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import org.jspecify.annotations.Nullable;

/**
 * Passes over one partition's garbage, which continue after an object that cannot be deleted. A pass gives up after some failures,
 * and the next one begins where it did, so a store that refuses every deletion gets few requests. One thread at a time.
 */
public final class Deletions {
    static final int FAILURES_MAX = 100;

    /** How many objects the next pass leaves alone at first. They come in the same order, and the deleted ones are gone. */
    private long skipped;

    private long left;
    private int failures;
    private @Nullable TierException cause;

    void begin() {
        left = 0;
        failures = 0;
    }

    void delete(TierStore store, String key) {
        if (left < skipped || failures == FAILURES_MAX) {
            left++;
            return;
        }
        try {
            store.delete(key);
        } catch (TierException failed) {
            cause = failed;
            failures++;
            left++;
        }
    }

    /** Throws if the pass has left any object. */
    void end() throws TierException {
        skipped = left > skipped + failures ? skipped + failures : 0;
        if (left > 0 && cause != null) {
            throw TierException.undeleted(left, cause);
        }
    }
}
