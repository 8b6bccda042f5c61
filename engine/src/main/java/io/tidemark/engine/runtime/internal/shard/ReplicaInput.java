// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.internal.shard;

import io.tidemark.engine.replication.Effects;
import io.tidemark.engine.replication.PartitionReplica;

/** One input of the replication core. */
@FunctionalInterface
public interface ReplicaInput {
    void apply(PartitionReplica replica, long nowMs, Effects out);
}
