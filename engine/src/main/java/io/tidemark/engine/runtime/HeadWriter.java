// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.runtime.internal.tier.TierJob;
import io.tidemark.engine.runtime.internal.tier.TierService;
import io.tidemark.engine.tier.internal.Head;
import io.tidemark.engine.tier.internal.TierException;
import io.tidemark.engine.tier.internal.TierKey;
import io.tidemark.metadata.image.internal.ControllerTerms;
import io.tidemark.metadata.image.internal.Tiers;
import io.tidemark.v1.HistoryPosition;
import io.tidemark.v1.TierContent;
import org.jspecify.annotations.Nullable;

/** Keeps a leader's {@link Head} equal to its row. No upload waits for it. Shard thread only. */
final class HeadWriter {
    /** Google Cloud Storage accepts one write a second to the same key. */
    private static final long PAUSE_MS = 1_000;

    private static final long RETRY_MAX_MS = 60_000;

    private final PartitionHost host;
    private final TierService service;
    private @Nullable TierContent published;
    private long dueMs = Long.MIN_VALUE;
    private long trimDueMs = Long.MIN_VALUE;
    private long pauseMs = PAUSE_MS;
    private boolean wasShared;
    private String error = "";

    HeadWriter(PartitionHost host, TierService service) {
        this.host = host;
        this.service = service;
    }

    /** Why the last write failed; empty after a success. */
    String error() {
        return error;
    }

    void check(TierContent content, long nowMs) {
        boolean isShared = Tiers.isShared(Tiers.identity(host.ports.image().get()));
        if (wasShared && !isShared) {
            // A copy of the cluster may have overwritten the head, and mounts will now follow it again.
            published = null;
        }
        wasShared = isShared;
        if (nowMs < dueMs || content.equals(published)) {
            return;
        }
        if (published != null && isOnlyTrimmed(published, content)) {
            if (nowMs < trimDueMs) {
                return;
            }
            trimDueMs = nowMs + service.paceMs();
        }
        String prefix = TierKey.prefix(Tiers.id(host.ports.image().get()), host.key);
        HistoryPosition position = new ControllerTerms(host.ports.image().get()).position();
        TierJob job = tier -> {
            new Head(tier.store(), prefix).publish(content, position);
            return new TierJob.Done(null, null);
        };
        dueMs = Long.MAX_VALUE;
        try {
            service.attached().run(job, step -> host.log.deliver((same, endedMs) -> onEnd(content, step, endedMs)));
        } catch (TierException detached) {
            onEnd(content, new TierJob.Failed(detached), nowMs);
        }
    }

    /** A mount that misses such a change still reads a root that the row keeps. */
    private static boolean isOnlyTrimmed(TierContent before, TierContent after) {
        return before.getRootKey().equals(after.getRootKey())
                && Tiers.from(before, after.getStartOffset()).equals(after);
    }

    private void onEnd(TierContent content, TierJob.Step step, long nowMs) {
        error = step instanceof TierJob.Failed failed
                ? "mounts do not get the latest uploads: " + failed.cause().getMessage()
                : "";
        published = error.isEmpty() ? content : null;
        pauseMs = error.isEmpty() ? PAUSE_MS : Math.min(RETRY_MAX_MS, 2 * pauseMs);
        dueMs = nowMs + pauseMs;
    }
}
