// SPDX-License-Identifier: Apache-2.0
/**
 * The transactional workload of a chaos run. {@code TransactionWorkload} runs {@code Worker}s that consume, transform and
 * produce, each through a {@code Library}: the Java client or kafka-clients. Their history goes to the isolation checker.
 */
@NullMarked
package io.tidemark.chaos.transaction;

import org.jspecify.annotations.NullMarked;
