// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import io.tidemark.engine.tier.TierStore;
import io.tidemark.v1.RemovedTierReplica;
import io.tidemark.v1.TierDeletionFailure;
import java.util.List;

/** Where an extension connects a broker to its object store. Thread-safe. */
public interface TierPort {
    /**
     * Starts uploads, reads and deletions; at most once. The caller has found the marker of the cluster's {@code Tiers#id} in the
     * store. It closes the store after {@link #detach}.
     *
     * @param deleteDelayMs how long an object stays after the last root that lists it was replaced
     * @param paceMs the least time between a partition's small writes of one kind
     */
    void attach(TierStore store, long deleteDelayMs, long paceMs);

    /** Sets the reason that readers and operators see while no store is attached. */
    void explain(String reason);

    /** Interrupts the calls in flight, and waits a few seconds for them. */
    void detach();

    /** The first 100 topics whose last sweep or purge on this broker has left unused objects. */
    List<TierDeletionFailure> deletionFailures();

    /** The first 1,000 reassigned replicas whose logs may have the only copy of uploaded records. */
    List<RemovedTierReplica> removedReplicas();

    /** The bytes of the {@code tier_read} budget that are in use. */
    long readBytes();

    /** The bytes of the {@code tier_upload} budget that are in use. */
    long uploadBytes();
}
