// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.metadata.OffsetReset;
import io.tidemark.v1.Isolation;

/** How a consumer fetches; see {@link ClientKeys}. */
record FetchSettings(
        int minBytes,
        int maxWaitMs,
        int maxBytes,
        int partitionMaxBytes,
        int requestTimeoutMs,
        OffsetReset reset,
        String rack,
        Isolation isolation) {
    private static final int FIRST_MAX_BYTES = 256 << 10;

    static FetchSettings of(ClientConfig config) {
        return new FetchSettings(
                config.get(ClientKeys.FETCH_MIN_BYTES),
                config.get(ClientKeys.FETCH_MAX_WAIT_MS),
                config.get(ClientKeys.FETCH_MAX_BYTES),
                config.get(ClientKeys.MAX_PARTITION_FETCH_BYTES),
                config.get(ClientKeys.REQUEST_TIMEOUT_MS),
                config.get(ClientKeys.AUTO_OFFSET_RESET),
                config.get(ClientKeys.CLIENT_RACK),
                isolationOf(config));
    }

    /** For the first fetch from a broker. No record is returned before the whole response has arrived, so it is short. */
    FetchSettings first() {
        int shortBytes = Math.min(maxBytes, Math.max(minBytes, FIRST_MAX_BYTES));
        return new FetchSettings(
                minBytes, maxWaitMs, shortBytes, partitionMaxBytes, requestTimeoutMs, reset, rack, isolation);
    }

    static Isolation isolationOf(ClientConfig config) {
        return switch (config.get(ClientKeys.ISOLATION_LEVEL)) {
            case READ_COMMITTED -> Isolation.ISOLATION_READ_COMMITTED;
            case READ_UNCOMMITTED -> Isolation.ISOLATION_READ_UNCOMMITTED;
        };
    }
}
