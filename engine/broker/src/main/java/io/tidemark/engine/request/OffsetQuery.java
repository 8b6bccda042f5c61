// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.replication.OffsetInput;
import java.util.OptionalInt;

/**
 * An offset look-up in one partition.
 *
 * @param argument the time or leader epoch, for the specs that take one
 * @param leaderEpoch the current leader epoch as the client knows it; empty means unchecked
 * @param readsCommitted whether the log ends at the last stable offset, and not at the high watermark
 */
public record OffsetQuery(
        PartitionRef partition,
        OffsetInput.Spec spec,
        long argument,
        OptionalInt leaderEpoch,
        boolean readsCommitted) {}
