// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.internal.coordinator;

/**
 * What a coordinator knows to tell a transaction's records in a partition from those of earlier ones.
 *
 * @param offset records below it belong to earlier transactions; 0 if unknown
 * @param keepsEpoch whether records below the marker's producer epoch do too
 */
public record TransactionFloor(long offset, boolean keepsEpoch) {}
