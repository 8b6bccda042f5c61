// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.replication.ReplicaState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a replica does about corruption in its log. Owned by the shard's thread. */
final class HostDamage {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionHost.class);

    private final PartitionHost host;

    /** Log corruption only once: readers keep hitting it when no other replica can take over. */
    private boolean damageLogged;

    private boolean awaitsRepair;

    HostDamage(PartitionHost host) {
        this.host = host;
    }

    /**
     * Handles corruption. The replica keeps serving what it has, unless it cannot be repaired in place and another
     * replica is in sync. It then stops, and refetches its log later.
     *
     * @return whether the replica has stopped
     */
    boolean damaged(String detail, long nowMs) {
        if (host.offlineReason() != null) {
            return true;
        }
        noteDamage(detail);
        if (host.ports.damaged().repairs().keeps(host.key)
                || !host.ports.damaged().isHeldElsewhere(host.state().committedIsr())) {
            return false;
        }
        stopForRepair(detail, nowMs);
        return true;
    }

    /** Stops a corrupt replica, unless that has happened already, and has it repaired once nothing relies on it. */
    void stopForRepair(String detail, long nowMs) {
        if (awaitsRepair) {
            return;
        }
        awaitsRepair = true;
        noteDamage(detail);
        ReplicaState state = host.replica.state();
        String reason = "corruption found: " + detail;
        host.accept((r, now, out) -> r.onLogFailed(reason, now, out), nowMs);
        host.ports.damageFound(host.key, state.leaderEpoch(), state.committedIsr(), reason);
    }

    /** The only copy of a corrupt log stops as soon as another replica is in sync. */
    void checkKnownDamage(long nowMs) {
        admitRepaired(nowMs);
        String detail = host.ports.damaged().knownOf(host.key);
        if (detail != null) {
            damaged(detail, nowMs);
        }
    }

    boolean isRepairPending() {
        return host.ports.damaged().repairs().isPending(host.key);
    }

    void onRepaired(long nowMs) {
        damageLogged = false;
        admitRepaired(nowMs);
    }

    private void admitRepaired(long nowMs) {
        host.acceptIfAny(host.offlineReason() == null ? host.log.admitRepaired() : null, nowMs);
    }

    private void noteDamage(String detail) {
        host.ports.damaged().note(host.key, detail);
        if (!damageLogged) {
            damageLogged = true;
            LOG.warn("The local replica of {} is corrupt: {}", host.label(), detail);
            host.ports.metrics().damageFound();
        }
    }
}
