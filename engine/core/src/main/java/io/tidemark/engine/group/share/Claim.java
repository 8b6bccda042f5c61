// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group.share;

/**
 * What one fetch may acquire in one partition.
 *
 * @param maxRecords at least 1; unless it {@code isExact}, the batch that reaches it is completed
 * @param windowMax how many offsets the window may hold, as memory and the state's writes allow
 */
public record Claim(String memberId, int maxRecords, boolean isExact, int windowMax) {}
