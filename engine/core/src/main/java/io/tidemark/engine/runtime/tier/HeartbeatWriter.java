// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import io.tidemark.engine.tier.Heartbeat;
import io.tidemark.engine.tier.TierException;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.TierCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.TierIdentity;
import io.tidemark.v1.TierRecord;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the cluster's {@link Heartbeat} once a period, unless another broker has committed one meanwhile, and writes the next. One
 * thread at a time runs it, several times a period.
 */
final class HeartbeatWriter implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatWriter.class);

    /** Another cluster with the same tier id reads at least one of these, and responds. */
    private static final int QUIET_HEARTBEATS = 4;

    /** A store that keeps every version gets a heartbeat only after so many periods, or when one is needed. */
    private static final int RESTING_PERIODS = 120;

    /** Stands for a foreign name that has been overwritten. */
    private static final String ANY_NAME = "shared";

    /** The first heartbeat should precede the first upload. */
    private static final long TICK_MAX_MS = 250;

    private static final long TIMEOUT_MIN_MS = 1_000;

    private final AttachedTier tier;
    private final MetadataClient metadata;
    private final TierBroker broker;
    private final long periodMs;
    private @Nullable TierIdentity seen;
    private long seenMs;
    private @Nullable String answeredCall;
    private @Nullable Proposal proposal;
    private long dueMs = Long.MIN_VALUE;
    private volatile int quiet;
    private volatile String failure = "";

    private record Proposal(
            TierIdentity before, TierIdentity next, boolean replacesForeign, CompletableFuture<ErrorCode> outcome) {}

    HeartbeatWriter(AttachedTier tier, MetadataClient metadata, TierBroker broker) {
        this.tier = tier;
        this.metadata = metadata;
        this.broker = broker;
        this.periodMs = Heartbeat.periodMs(tier.setup.deleteDelayMs());
    }

    long tickMs() {
        return Math.min(TICK_MAX_MS, periodMs / 5);
    }

    /** Whether this process has watched the store for long enough to know that no copy of the cluster uses it. Any thread. */
    boolean isAlone() {
        return quiet == QUIET_HEARTBEATS;
    }

    /** Why the store, which serves reads, has refused this broker's heartbeat; empty if it has not. Any thread. */
    String failure() {
        return failure;
    }

    @Override
    public void run() {
        ClusterImage image = metadata.image();
        TierIdentity known = Tiers.identity(image);
        observe(known);
        try {
            Proposal open = proposal;
            if (open != null && open.outcome.isDone()) {
                proposal = null;
                onAnswer(open, known);
            } else if (open == null && broker.monotonicMs() >= dueMs && hasObjects(image)) {
                dueMs = broker.monotonicMs() + periodMs;
                check(known);
            }
        } catch (TierException failed) {
            // Leaves the next turn to another broker. The store's metrics and the uploads report the outage.
            dueMs = broker.monotonicMs() + 2 * periodMs;
            quiet = 0;
            LOG.debug("Failed to write the tier's heartbeat: {}", failed.getMessage());
        } catch (RuntimeException fault) {
            // Without this the task would never run again.
            LOG.error("Failed to write the tier's heartbeat", fault);
        }
    }

    private static boolean hasObjects(ClusterImage image) {
        return !image.rows(Tiers.TABLE).values().stream().allMatch(TierRecord::getMounted);
    }

    /** A commit shows that the store had the previous heartbeat, or that the objects are shared. */
    private void observe(TierIdentity known) {
        TierIdentity before = seen;
        if (known.equals(before)) {
            return;
        }
        seen = known;
        seenMs = broker.monotonicMs();
        if (known.getHeartbeatsCount() > 0) {
            dueMs = Math.max(dueMs, seenMs + periodMs);
        }
        if (Tiers.isShared(known) && (before == null || !Tiers.isShared(before))) {
            LOG.error("No tiered object is deleted: {}", Heartbeat.hold(known));
        }
        quiet = Tiers.isShared(known) || before == null ? 0 : Math.min(QUIET_HEARTBEATS, quiet + 1);
        failure = "";
    }

    private void check(TierIdentity known) throws TierException {
        Heartbeat stored = Heartbeat.read(tier.store, known.getTierId());
        if (stored != null && known.getForeignHeartbeatsList().contains(stored.name())) {
            write(known, true);
        } else if (stored != null && stored.isForeign(known)) {
            // This image may be outdated. The controller then refuses the name.
            quiet = 0;
            propose(known, stored, stored.name());
        } else if (known.getHeartbeatsCount() > 0
                && (stored == null || !stored.name().equals(Tiers.lastHeartbeat(known)))) {
            // No name follows one that other clusters could not see.
            quiet = 0;
            write(known, false);
        } else {
            boolean isShared = tier.store.find(Heartbeat.sharedKey(known.getTierId())) != null;
            quiet = isShared ? 0 : quiet;
            if (stored == null
                    || isShared != Tiers.isShared(known)
                    || !(isShared || isAlone())
                    || isDue(stored, known)) {
                propose(known, stored, isShared ? ANY_NAME : null);
            }
        }
    }

    private boolean isDue(Heartbeat stored, TierIdentity known) throws TierException {
        if (broker.monotonicMs() >= seenMs + stored.intervalMs()) {
            return true;
        }
        String earlier = answeredCall;
        answeredCall = tier.store.text(Heartbeat.callKey(known.getTierId()));
        return !Objects.equals(earlier, answeredCall);
    }

    private void propose(TierIdentity known, @Nullable Heartbeat stored, @Nullable String foreign) {
        TierIdentity next =
                Heartbeat.next(known, stored, foreign, tier.setup.random().getAsLong());
        proposal = new Proposal(
                known,
                next,
                stored != null && stored.isForeign(known),
                metadata.submit(new TierCommands.Identify(next), Math.max(TIMEOUT_MIN_MS, periodMs))
                        .thenApply(CommandAnswer::error)
                        .exceptionally(unknown -> ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT)
                        .toCompletableFuture());
    }

    private void onAnswer(Proposal answered, TierIdentity known) throws TierException {
        ErrorCode outcome = answered.outcome.join();
        if (outcome == ErrorCode.ERROR_CODE_UNSPECIFIED) {
            write(answered.next, answered.replacesForeign);
        } else if (outcome != ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION && known.equals(answered.before)) {
            // A cluster without a quorum still runs, and may be repaired.
            Heartbeat stored = Heartbeat.read(tier.store, known.getTierId());
            if (stored != null && stored.name().equals(Tiers.lastHeartbeat(known))) {
                write(known, false);
            }
        }
    }

    /** A foreign heartbeat is overwritten only once the store has the lasting evidence of it. */
    private void write(TierIdentity identity, boolean replacesForeign) throws TierException {
        String key = Heartbeat.key(identity.getTierId());
        long intervalMs = periodMs * (tier.store.keepsVersions() ? RESTING_PERIODS : 1);
        Heartbeat heartbeat = new Heartbeat(Tiers.lastHeartbeat(identity), broker.wallMs(), periodMs, intervalMs);
        try {
            if (replacesForeign) {
                tier.store.replace(Heartbeat.sharedKey(identity.getTierId()), utf8(Heartbeat.hold(identity)));
            }
            tier.store.replace(key, utf8(heartbeat.toString()));
            failure = "";
        } catch (TierException failed) {
            failure = "this broker cannot write the object " + key + ", without which no cluster can tell that this one"
                    + " runs; allow it to overwrite that object: " + failed.getMessage();
            throw failed;
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
