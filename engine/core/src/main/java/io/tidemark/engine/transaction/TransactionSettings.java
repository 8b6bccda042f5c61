// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

/**
 * Settings of transaction coordinators.
 *
 * @param maxTimeoutMs the longest transaction timeout that a producer may choose
 * @param idExpirationMs how long an id without an open transaction is retained
 * @param maxBatchBytes the most that one batch of the state topic holds
 */
public record TransactionSettings(int maxTimeoutMs, long idExpirationMs, int maxBatchBytes) {}
