// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

/**
 * Generates fetch and proposal ids. A later replica of the same log, even in the same process, starts above the earlier
 * ids, so that late responses never match.
 */
final class RequestIds {
    private static final int IDS_PER_MS_BITS = 16;

    private long last;

    RequestIds(long startMs) {
        last = startMs << IDS_PER_MS_BITS;
    }

    long next() {
        return ++last;
    }
}
