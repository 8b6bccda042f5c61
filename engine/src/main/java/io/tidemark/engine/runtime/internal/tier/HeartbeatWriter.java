// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.internal.tier;

import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.tier.internal.Heartbeats;
import io.tidemark.engine.tier.internal.TierException;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.internal.tier.TierCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.internal.Tiers;
import io.tidemark.v1.TierIdentity;
import io.tidemark.v1.TierRecord;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the cluster's next {@linkplain Heartbeats heartbeat} unless another broker has done so within a period. One thread at a
 * time runs it, several times a period.
 */
final class HeartbeatWriter implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatWriter.class);

    /** Another cluster with the same tier id writes at least one heartbeat during these. */
    private static final int QUIET_HEARTBEATS = 4;

    private static final long TIMEOUT_MS = 5_000;

    private final AttachedTier tier;
    private final MetadataClient metadata;
    private final Clock clock;
    private final long periodMs;
    private @Nullable TierIdentity seen;
    private @Nullable Proposal proposal;
    private long dueMs = Long.MIN_VALUE;
    private int quiet;
    private volatile boolean isAlone;

    private record Proposal(Heartbeats before, String name, CompletableFuture<Boolean> isCommitted) {}

    HeartbeatWriter(AttachedTier tier, MetadataClient metadata, Clock clock) {
        this.tier = tier;
        this.metadata = metadata;
        this.clock = clock;
        this.periodMs = Heartbeats.periodMs(tier.setup.deleteDelayMs());
    }

    long tickMs() {
        return periodMs / 5;
    }

    /** Whether this process has watched the store for long enough to know that no copy of the cluster uses it. Any thread. */
    boolean isAlone() {
        return isAlone;
    }

    @Override
    public void run() {
        ClusterImage image = metadata.image();
        TierIdentity known = Tiers.identity(image);
        observe(known);
        try {
            Proposal open = proposal;
            if (open != null && open.isCommitted.isDone()) {
                proposal = null;
                publish(open);
            } else if (open == null && clock.monotonicMs() >= dueMs && hasObjects(image)) {
                dueMs = clock.monotonicMs() + periodMs;
                propose(new Heartbeats(known, Heartbeats.list(tier.store, known.getTierId())));
            }
        } catch (TierException failed) {
            // Leaves the next turn to another broker. The store's metrics and the uploads report the outage.
            dueMs = clock.monotonicMs() + 2 * periodMs;
            LOG.debug("Failed to write the tier's heartbeat: {}", failed.getMessage());
        } catch (RuntimeException fault) {
            // Without this the task would never run again.
            LOG.error("Failed to write the tier's heartbeat", fault);
        }
    }

    private static boolean hasObjects(ClusterImage image) {
        return !image.rows(Tiers.TABLE).values().stream().allMatch(TierRecord::getMounted);
    }

    private void observe(TierIdentity known) {
        TierIdentity before = seen;
        if (known.equals(before)) {
            return;
        }
        seen = known;
        if (known.getHeartbeatsCount() > 0) {
            dueMs = Math.max(dueMs, clock.monotonicMs() + periodMs);
        }
        boolean isShared = known.getForeignHeartbeatsCount() > 0;
        if (isShared && (before == null || before.getForeignHeartbeatsCount() == 0)) {
            LOG.error("No tiered object is deleted: {}", Heartbeats.hold(known));
        }
        quiet = isShared || before == null ? 0 : Math.min(QUIET_HEARTBEATS, quiet + 1);
        isAlone = quiet == QUIET_HEARTBEATS;
    }

    private void propose(Heartbeats before) {
        TierIdentity next = before.next(tier.setup.random().getAsLong(), periodMs);
        proposal = new Proposal(
                before,
                Tiers.lastHeartbeat(next),
                metadata.submit(new TierCommands.Identify(next), TIMEOUT_MS)
                        .thenApply(CommandAnswer::isOk)
                        .exceptionally(failure -> false)
                        .toCompletableFuture());
    }

    private void publish(Proposal answered) throws TierException {
        if (answered.isCommitted.join()) {
            String prefix = Heartbeats.prefix(answered.before.known().getTierId());
            tier.store.put(prefix + answered.name, answered.name.getBytes(StandardCharsets.UTF_8));
            for (String name : answered.before.obsolete()) {
                tier.store.delete(prefix + name);
            }
        }
    }
}
