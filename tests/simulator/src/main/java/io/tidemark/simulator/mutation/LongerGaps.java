// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import io.tidemark.v1.SkippedOffsets;

/** A mutant's gaps, which also cover the first record after them. */
public final class LongerGaps {
    private LongerGaps() {}

    public static long getEndOffset(SkippedOffsets range) {
        return range.getEndOffset() + 1;
    }
}
