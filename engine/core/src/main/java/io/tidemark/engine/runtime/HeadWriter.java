// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.runtime.tier.TierJob;
import io.tidemark.engine.runtime.tier.TierService;
import io.tidemark.engine.tier.Head;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ControllerTerms;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.rate.ExponentialBackoff;
import io.tidemark.v1.HistoryPosition;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TierContent;
import io.tidemark.wire.RetractionParts;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Keeps a leader's {@link Head} equal to its row and its retractions. No upload waits for it. Shard thread only. */
final class HeadWriter {
    /** Google Cloud Storage accepts one write a second to the same key. */
    private static final long PAUSE_MS = 1_000;

    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(PAUSE_MS, 60_000);

    private final PartitionHost host;
    private final TierService service;
    private @Nullable TierContent published;

    /** The table from which {@link #retractions} was taken. Images share it until a retraction changes. */
    private Map<String, Retraction> table = Map.of();

    private List<Retraction> retractions = List.of();
    private List<Retraction> publishedRetractions = List.of();

    /** Whether the head is known to have no retraction, so that a write need not read it first. */
    private boolean isPlain;

    private long dueMs = Long.MIN_VALUE;
    private long trimDueMs = Long.MIN_VALUE;
    private long uploadDueMs = Long.MIN_VALUE;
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
            isPlain = false;
        }
        wasShared = isShared;
        if (nowMs < dueMs) {
            return;
        }
        List<Retraction> own = retractions(host.ports.image().get());
        boolean hasSameRetractions = own.equals(publishedRetractions);
        if (hasSameRetractions && content.equals(published)) {
            return;
        }
        if (hasSameRetractions && published != null && isOnlyTrimmed(published, content)) {
            if (nowMs < trimDueMs) {
                return;
            }
            trimDueMs = nowMs + service.paceMs();
        }
        if (hasSameRetractions && published != null && content.getEndOffset() > published.getEndOffset()) {
            if (nowMs < uploadDueMs) {
                return;
            }
            uploadDueMs = nowMs + service.headPauseMs();
        }
        publish(content, own, nowMs);
    }

    @SuppressWarnings("ReferenceEquality")
    private List<Retraction> retractions(ClusterImage image) {
        if (image.rows(Retractions.TABLE) != table) {
            table = image.rows(Retractions.TABLE);
            retractions = RetractionParts.of(Retractions.of(image, host.key.topicId()), host.key.partition());
        }
        return retractions;
    }

    private void publish(TierContent content, List<Retraction> own, long nowMs) {
        ClusterImage image = host.ports.image().get();
        String prefix = TierKey.prefix(Tiers.id(image), host.key);
        HistoryPosition position = new ControllerTerms(image).position();
        boolean readsFirst = !isPlain;
        AtomicBoolean isLeftPlain = new AtomicBoolean();
        TierJob job = tier -> {
            Head head = new Head(tier.store(), prefix);
            List<Retraction> all = Head.merge(readsFirst ? head.retractions() : List.of(), own, content);
            head.publish(content, position, all);
            isLeftPlain.set(all.isEmpty());
            return new TierJob.Done(null, null);
        };
        dueMs = Long.MAX_VALUE;
        publishedRetractions = own;
        try {
            service.attached()
                    .run(
                            job,
                            step -> host.log.deliver((same, endedMs) -> {
                                isPlain = isLeftPlain.get();
                                onEnd(content, step, endedMs);
                            }));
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
                ? "mounts do not get the latest uploads" + (publishedRetractions.isEmpty() ? "" : " and retractions")
                        + ": " + failed.cause().getMessage()
                : "";
        published = error.isEmpty() ? content : null;
        pauseMs = error.isEmpty() ? PAUSE_MS : BACKOFF.nextMs(pauseMs);
        dueMs = nowMs + pauseMs;
    }
}
