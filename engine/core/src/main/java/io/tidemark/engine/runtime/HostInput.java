// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

/** An action on one partition, run on its shard's thread. */
@FunctionalInterface
public interface HostInput {
    /** Runs the action. */
    void apply(PartitionHost host, long nowMs);
}
