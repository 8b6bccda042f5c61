// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

/**
 * The limits of one fetch from one broker. The first batch is returned whatever its size.
 *
 * @param maxWaitMs how long the broker waits for records, 0 to 60,000
 * @param maxBytes limit on the whole response
 * @param partitionMaxBytes limit for each partition
 */
public record ReadLimits(int maxWaitMs, int maxBytes, int partitionMaxBytes) {
    /** 200 ms, 4 MiB and 1 MiB. */
    public static final ReadLimits DEFAULT = new ReadLimits(200, 4 << 20, 1 << 20);

    public ReadLimits {
        if (maxWaitMs < 0 || maxWaitMs > 60_000 || maxBytes <= 0 || partitionMaxBytes <= 0) {
            throw new IllegalArgumentException("the wait of a fetch must be 0 to 60000 ms, and its sizes positive");
        }
    }
}
