// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * One fetch in flight to one broker.
 *
 * @param results one for each position, in order; completes on a network thread, and never exceptionally
 */
public record LeaderFetch(List<ReadPosition> positions, CompletableFuture<List<ReadResult>> results) {}
