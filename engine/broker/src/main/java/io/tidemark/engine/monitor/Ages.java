// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import io.tidemark.wire.StoredTimes;

/** Ages of stored times, as metrics report them. */
final class Ages {
    private Ages() {}

    /** NaN for a time in the future. */
    static double seconds(long timeMs, long wallMs) {
        return StoredTimes.isInFuture(timeMs, wallMs) ? Double.NaN : Math.max(0, wallMs - timeMs) / 1e3;
    }
}
