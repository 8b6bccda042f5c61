// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.v1.FetchRequest;

/** How many bytes a consumer fetch may read, given its request, its quota and the state of the pool. */
record FetchSizes(RequestContext context, FetchRequest request, DataPath path) {
    /** With the fields around the records, this fits the 4 MiB that a stock gRPC client accepts. */
    private static final int DEFAULT_MAX_BYTES = 3 << 20;

    private static final int LIMIT_BYTES = 32 << 20;

    /** A smaller part of a crowded pool would cost more in calls than it gains in fairness. */
    private static final int FAIR_MIN_BYTES = 128 << 10;

    int maxBytes() {
        MemoryPool pool = path.memory().fetch();
        int bytes = maxBytes(Math.max(pool.fairBytes(), Math.min(FAIR_MIN_BYTES, pool.shareBytes())));
        // One second of the quota at a time keeps the pauses short.
        long rate = path.quotas().fetch().rate(context);
        return rate == 0 ? bytes : (int) Math.min(bytes, rate);
    }

    int maxBytes(long budgetBytes) {
        int asked = request.getMaxBytes() == 0 ? DEFAULT_MAX_BYTES : request.getMaxBytes();
        return (int) Math.min(Math.min(asked, LIMIT_BYTES), budgetBytes / cost(1));
    }

    /** Decoding needs room for the records beside the batches. */
    long cost(long storedBytes) {
        return request.getDecodeRecords() ? 2 * storedBytes : storedBytes;
    }
}
