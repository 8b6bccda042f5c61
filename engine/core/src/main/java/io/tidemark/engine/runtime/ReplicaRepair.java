// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.OffsetOutOfRangeException;
import io.tidemark.engine.log.Shortage;
import io.tidemark.engine.runtime.tier.RepairJob;
import io.tidemark.engine.runtime.tier.TierJob;
import io.tidemark.engine.runtime.tier.TierService;
import io.tidemark.engine.tier.Head;
import io.tidemark.engine.tier.RepairPlan;
import io.tidemark.engine.tier.TierAudit;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.TierChange;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TierRoot;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces lost objects from a disk whose broker does not lead: a follower's, or that of a removed replica. Its commits compete with the
 * leader's for the row's next version. Only on the thread that owns the {@link LocalCopy}.
 */
final class ReplicaRepair {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRepair.class);
    private static final long RETRY_MS = 8_000;
    private static final int OBJECTS_MAX = 16;

    private final LocalCopy copy;
    private final TierService service;
    private final LongSupplier wallMs;
    private final TierAudit audit = new TierAudit();

    /** Halved by each commit that the leader wins, because that discards the uploads. */
    private int objectsMax = OBJECTS_MAX;

    private String rowSuspectKey = "";
    private String irreparableKey = "";
    private long reportMs = Long.MIN_VALUE;

    /** The version of the last attempt, which is not tried again before {@link #retryMs}. */
    private long triedVersion = -1;

    private long retryMs = Long.MIN_VALUE;
    private boolean isBusy;

    private record Attempt(TierJob job, TierRecord row, TopicImage topic, String suspectKey) {}

    ReplicaRepair(LocalCopy copy, TierService service, LongSupplier wallMs) {
        this.copy = copy;
        this.service = service;
        this.wallMs = wallMs;
    }

    /** Whether a search that knew of this lost object has found nothing to upload. */
    boolean cannotReplace(String key) {
        return key.equals(irreparableKey);
    }

    void onLoss(String key) {
        audit.onLoss(key);
    }

    /** Has the row name a lost object, so that every replica looks for its records. */
    void report(String key, TierRecord row, TopicImage topic, long nowMs) {
        if (!row.getMounted() && !key.equals(row.getSuspectKey()) && nowMs >= reportMs) {
            reportMs = nowMs + service.paceMs();
            TierChange change = addressed(TierChange.newBuilder().setSuspectKey(key), row, topic);
            service.commits().submit(change, false, outcome -> {});
        }
    }

    /** Starts a search if one is due. */
    void check(TierRecord row, TopicImage topic, long nowMs) {
        if (!row.getSuspectKey().equals(rowSuspectKey)) {
            rowSuspectKey = row.getSuspectKey();
            audit.onLoss(rowSuspectKey);
        }
        if (isBusy || !audit.isDue(replicas(topic), nowMs) || (nowMs < retryMs && row.getVersion() == triedVersion)) {
            return;
        }
        TierContent content = row.getContent();
        long startOffset = copy.log().logStartOffset();
        long endOffset = row.getClosed() || row.getMounted() ? 0 : copy.uploadableEndOffset(content);
        if (endOffset <= Math.max(startOffset, content.getStartOffset())) {
            end(audit.suspectKey(), topic, nowMs);
            return;
        }
        String prefix = TierKey.prefix(Tiers.id(copy.image().get()), copy.key());
        RepairPlan plan = new RepairPlan(content, prefix, startOffset, endOffset, audit.suspectKey(), objectsMax);
        TierRoot description = TierSource.describe(copy.image().get(), topic, wallMs.getAsLong());
        TierJob job = new RepairJob(
                row, plan, description, service.policy(topic, false).objectBytes(), copy.source());
        TierJob guarded = tier -> {
            // Only a leader examines the roots of lost commits, whose versions must stay free until then.
            if (new Head(tier.store(), prefix).isAbove(row.getVersion())) {
                throw TierException.unavailable("it has a commit that this broker's metadata lacks", null);
            }
            return job.step(tier);
        };
        triedVersion = row.getVersion();
        isBusy = true;
        step(new Attempt(guarded, row, topic, audit.suspectKey()), nowMs);
    }

    private void step(Attempt attempt, long nowMs) {
        try {
            service.attached().run(attempt.job, step -> copy.owner().accept(endedMs -> onStep(attempt, step, endedMs)));
        } catch (TierException detached) {
            pause(nowMs);
        }
    }

    private void onStep(Attempt attempt, TierJob.Step step, long nowMs) {
        TierChange change = step instanceof TierJob.Done done ? done.change() : null;
        if (step instanceof TierJob.More) {
            step(attempt, nowMs);
        } else if (change != null) {
            commit(attempt, change);
        } else if (step instanceof TierJob.Failed failed && isTransient(failed.cause())) {
            pause(nowMs);
        } else {
            if (step instanceof TierJob.Failed failed) {
                LOG.debug("{}: failed to replace lost objects", copy.label().get(), failed.cause());
            }
            isBusy = false;
            end(attempt.suspectKey, attempt.topic, nowMs);
        }
    }

    private static boolean isTransient(Exception cause) {
        return cause instanceof TierException failed
                ? failed.kind() == TierException.Kind.UNAVAILABLE
                : cause instanceof OffsetOutOfRangeException || Shortage.caused(cause);
    }

    /** The search stays due, and is repeated with the next row until it finds nothing. */
    private void commit(Attempt attempt, TierChange change) {
        TierChange.Builder fenced = change.toBuilder()
                .setExpectedVersion(attempt.row.getVersion())
                .setExpectedEndOffset(attempt.row.getContent().getEndOffset());
        service.commits().submit(addressed(fenced, attempt.row, attempt.topic), true, outcome -> copy.owner()
                .accept(nowMs -> {
                    if (outcome == ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION) {
                        objectsMax = Math.max(1, objectsMax / 2);
                    }
                    pause(nowMs);
                }));
    }

    private TierChange addressed(TierChange.Builder change, TierRecord row, TopicImage topic) {
        return change.setRepair(true)
                .setTopicId(row.getTopicId())
                .setPartition(row.getPartition())
                .setLeaderEpoch(topic.partitions().get(row.getPartition()).leaderEpoch())
                .build();
    }

    private void pause(long nowMs) {
        isBusy = false;
        retryMs = nowMs + RETRY_MS;
    }

    private void end(String suspectKey, TopicImage topic, long nowMs) {
        irreparableKey = suspectKey;
        objectsMax = OBJECTS_MAX;
        if (suspectKey.equals(audit.suspectKey())) {
            audit.onEnded(replicas(topic), service.deleteDelayMs(), nowMs);
        }
    }

    private List<Integer> replicas(TopicImage topic) {
        return topic.partitions().get(copy.key().partition()).replicas();
    }
}
