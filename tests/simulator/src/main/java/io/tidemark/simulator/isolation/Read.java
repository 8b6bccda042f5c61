// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.isolation;

import io.tidemark.simulator.history.PollOperation.Seen;
import java.util.List;

/**
 * A {@code read_committed} read that moved its reader from one offset to another, exclusive.
 *
 * @param isComplete false if compaction may have removed records from the range
 */
public record Read(String partition, long from, long to, List<Seen> records, boolean isComplete) {}
