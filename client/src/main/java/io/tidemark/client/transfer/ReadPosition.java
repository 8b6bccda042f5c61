// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

/**
 * Where a read continues.
 *
 * @param offset first offset wanted
 * @param lastEpoch leader epoch of the batch before the offset, for detecting a truncation; {@link #NO_EPOCH} if unknown
 */
public record ReadPosition(TransferPartition partition, long offset, int lastEpoch) {
    /** Disables the check for a truncation. */
    public static final int NO_EPOCH = -1;

    /** A position without a history. */
    public ReadPosition(TransferPartition partition, long offset) {
        this(partition, offset, NO_EPOCH);
    }
}
