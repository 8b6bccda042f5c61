// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.engine.runtime.tier.TierJob;
import io.tidemark.engine.runtime.tier.TierService;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TierRoot;

/**
 * Runs a {@link TierErasure} for a leader whose tiering is off, and which therefore has no {@link TierLeader}. A closed row lists no
 * objects, so the jobs commit nothing, and wait until the sweep has deleted them all. Shard thread only.
 */
final class ClosedTierErasure {
    private final TierService service;
    private final TierErasure erasure;
    private boolean isRunning;
    private String failure = "";

    ClosedTierErasure(TierService service) {
        this.service = service;
        this.erasure = new TierErasure(service::deleteDelayMs);
    }

    /** Returns what keeps the tier from being clean; empty if it is, or if the partition has never had objects of its own. */
    String require(PartitionHost host, long layout, long nowMs) {
        ClusterImage image = host.ports.image().get();
        TierRecord row = image.rows(Tiers.TABLE).get(host.key);
        if (row == null || row.getMounted()) {
            return "";
        } else if (!row.getClosed()) {
            return "its leader is starting";
        }
        String reason = erasure.require(layout, 0, () -> HiddenRecords.NONE);
        if (reason.isEmpty()) {
            return "";
        }
        String prefix = TierKey.prefix(Tiers.id(image), host.key);
        TierJob job = isRunning ? null : erasure.next(row, prefix, TierRoot::getDefaultInstance, nowMs);
        if (job != null) {
            start(host, job);
        }
        return failure.isEmpty()
                ? reason
                : "tiering is off, but the store must show that its objects are gone: " + failure;
    }

    boolean keepsVersions() {
        return erasure.keepsVersions();
    }

    private void start(PartitionHost host, TierJob job) {
        try {
            isRunning = true;
            service.attached().run(job, step -> host.log.deliver((same, nowMs) -> onStep(job, step)));
        } catch (TierException detached) {
            onStep(job, new TierJob.Failed(detached));
        }
    }

    private void onStep(TierJob job, TierJob.Step step) {
        isRunning = false;
        failure = step instanceof TierJob.Failed failed
                ? String.valueOf(failed.cause().getMessage())
                : "";
        if (step instanceof TierJob.Done) {
            erasure.onFinished(job);
        }
    }
}
