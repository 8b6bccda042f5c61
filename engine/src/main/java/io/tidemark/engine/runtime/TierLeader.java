// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.OffsetOutOfRangeException;
import io.tidemark.engine.log.RetainedSegment;
import io.tidemark.engine.replication.internal.TierInputs;
import io.tidemark.engine.runtime.internal.tier.RepairJob;
import io.tidemark.engine.runtime.internal.tier.RootCheck;
import io.tidemark.engine.runtime.internal.tier.TierJob;
import io.tidemark.engine.runtime.internal.tier.TierService;
import io.tidemark.engine.runtime.internal.tier.UploadJob;
import io.tidemark.engine.tier.internal.HeldRoot;
import io.tidemark.engine.tier.internal.LossAdvice;
import io.tidemark.engine.tier.internal.NewerRoots;
import io.tidemark.engine.tier.internal.RepairPlan;
import io.tidemark.engine.tier.internal.TierAudit;
import io.tidemark.engine.tier.internal.TierException;
import io.tidemark.engine.tier.internal.TierKey;
import io.tidemark.engine.tier.internal.TierPace;
import io.tidemark.engine.tier.internal.TierPolicy;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.metadata.image.internal.Tiers;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.TierChange;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExpiry;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TierRoot;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A leader's duties towards the tier in one leader epoch: it opens the row, commits the log start, and runs one job at a time. A
 * job belongs to the row that it began with, and ends when the image shows another. Shard thread only.
 */
final class TierLeader {
    private static final Logger LOG = LoggerFactory.getLogger(TierLeader.class);
    private static final long RETRY_MS = 1_000;
    private static final long RETRY_MAX_MS = 8_000;
    private static final long NEVER = Long.MAX_VALUE;

    private final PartitionHost host;
    private final TierService service;
    private final TierInputs core;
    private final int leaderEpoch;
    private final HeadWriter head;
    private final TierAudit audit = new TierAudit();
    private final TierPace pace;
    private @Nullable Running running;
    private boolean needsCheck = true;
    private boolean hasChecked;

    /** Describes the held roots of the last check, which is repeated at {@link #heldDueMs} to notice their release. */
    private String held = "";

    private long heldDueMs = NEVER;

    /** The first data objects of the row in {@link #oldestVersion}. */
    private List<RetainedSegment> oldest = List.of();

    private long oldestVersion = -1;

    /** The row's start when the last upload began. Takeovers learn the start from the store. */
    private long publishedStart = -1;

    private TierExpiry expiry = TierExpiry.getDefaultInstance();
    private long expiredOffset;
    private long submittedStart = -1;
    private long resubmitStartMs;
    private boolean isStartInFlight;
    private long backlogSinceMs = NEVER;
    private long dueSinceMs = NEVER;
    private long retryMs = Long.MIN_VALUE;
    private int failures;
    private String error = "";

    private enum Kind {
        /** Looks for roots that the row lacks. */
        CHECK,
        /** Looks for lost objects, and uploads their records again. */
        REPAIR,
        UPLOAD
    }

    private static final class Running {
        final TierJob job;
        final TierRecord base;
        final Kind kind;
        TierJob.@Nullable Done done;
        boolean isBusy;

        Running(TierJob job, TierRecord base, Kind kind) {
            this.job = job;
            this.base = base;
            this.kind = kind;
        }
    }

    TierLeader(PartitionHost host, TierService service, TierInputs core) {
        this.host = host;
        this.service = service;
        this.core = core;
        this.leaderEpoch = host.replica.leaderEpoch();
        this.head = new HeadWriter(host, service);
        this.pace = new TierPace(service::paceMs);
    }

    boolean isCurrent() {
        return host.replica.leaderEpoch() == leaderEpoch;
    }

    boolean hasChecked() {
        return hasChecked;
    }

    String heldRecords() {
        return held;
    }

    TierAudit audit() {
        return audit;
    }

    String error() {
        return error.isEmpty() ? head.error() : error;
    }

    long overdueMs(long nowMs) {
        return dueSinceMs == NEVER ? 0 : nowMs - dueSinceMs;
    }

    void resign() {
        running = null;
    }

    /**
     * Opens a closed row, or raises the row's start to the one that the core wants. The local start is left to {@link #onGap},
     * because the store may have earlier records whose row a recovered quorum has lost.
     */
    void commitStart(TierRecord row, long nowMs) {
        long start = core.wantedStartOffset();
        if (!row.getClosed() && (start <= row.getContent().getStartOffset() || mayHideRoot(row, start))) {
            return;
        }
        boolean isAwaited = core.wantedStartOffset() > expiredOffset;
        if (isStartInFlight && isAwaited) {
            service.commits().hurry();
        } else if (!isStartInFlight && (start > submittedStart || nowMs >= resubmitStartMs)) {
            isStartInFlight = true;
            submittedStart = start;
            TierChange change = addressed(TierChange.newBuilder())
                    .setStartOffset(start)
                    .setLogEndOffset(host.log().logEndOffset())
                    .build();
            service.commits()
                    .submit(
                            change,
                            isAwaited,
                            outcome -> host.log.deliver((same, answeredMs) -> {
                                isStartInFlight = false;
                                resubmitStartMs = answeredMs + RETRY_MS;
                                same.afterInputs(answeredMs);
                            }));
        }
    }

    /** A start that empties the tier takes the next version, which may be that of a lost commit with records above the start. */
    private boolean mayHideRoot(TierRecord row, long start) {
        TierContent content = row.getContent();
        return !content.getRootKey().isEmpty() && start >= content.getEndOffset() && start < core.localStartOffset();
    }

    private TierChange.Builder addressed(TierChange.Builder change) {
        return change.setTopicId(Uuids.toBytes(host.key.topicId()))
                .setPartition(host.key.partition())
                .setLeaderEpoch(leaderEpoch);
    }

    void check(TierRecord row, TopicImage topic, TierPolicy policy, long nowMs) {
        Running job = running;
        if (job != null && !isSame(job.base, row)) {
            onReplaced(job, row, nowMs);
        }
        expire(row, policy, nowMs);
        commitStart(row, nowMs);
        if (row.getClosed()) {
            return;
        }
        if (hasChecked) {
            head.check(row.getContent(), nowMs);
        }
        TierPolicy.Upload upload = dueUpload(row, policy, nowMs);
        if (nowMs < retryMs) {
            return;
        }
        if (running == null) {
            running = next(row, topic, policy, upload, nowMs);
        }
        if (running != null && !running.isBusy) {
            advance(running);
        }
    }

    private static boolean isSame(TierRecord base, TierRecord row) {
        return base.getVersion() == row.getVersion()
                && base.getContent().getEndOffset() == row.getContent().getEndOffset();
    }

    private void onReplaced(Running job, TierRecord row, long nowMs) {
        running = null;
        retryMs = Long.MIN_VALUE;
        TierChange change = job.done == null ? null : job.done.change();
        if (job.done != null
                && change != null
                && change.getContent().getRootKey().equals(row.getContent().getRootKey())) {
            onFinished(job, job.done, row.getVersion(), nowMs);
        }
        if (row.getContent().getEndOffset() > job.base.getContent().getEndOffset()) {
            backlogSinceMs = NEVER;
            dueSinceMs = NEVER;
        }
    }

    private void onFinished(Running job, TierJob.Done done, long version, long nowMs) {
        running = null;
        if (job.kind == Kind.CHECK) {
            needsCheck = false;
            hasChecked = true;
            onHeld(((RootCheck) job.job).held(), nowMs);
            return;
        }
        if (job.kind == Kind.REPAIR) {
            endAudit(nowMs);
            return;
        }
        oldest = Objects.requireNonNull(done.oldest());
        oldestVersion = version;
        publishedStart = job.base.getContent().getStartOffset();
        if (!error.isEmpty()) {
            LOG.info("{}: uploads to the tier work again", host.label());
        }
        error = "";
        failures = 0;
    }

    private void onHeld(List<HeldRoot> roots, long nowMs) {
        String now = HeldRoot.describe(
                roots, TierKey.prefix(Tiers.id(host.ports.image().get()), host.key));
        if (!now.isEmpty() && !now.equals(held)) {
            LOG.error("{}: {}", host.label(), now);
        }
        held = now;
        heldDueMs = roots.isEmpty() ? NEVER : nowMs + service.deleteDelayMs();
    }

    private void endAudit(long nowMs) {
        audit.onEnded(host.state().replicas(), service.deleteDelayMs(), nowMs);
    }

    private void expire(TierRecord row, TierPolicy policy, long nowMs) {
        long start = policy.start(
                row.getClosed() ? Tiers.emptyAt(0) : row.getContent(),
                oldestVersion == row.getVersion() ? oldest : List.of(),
                host.log(),
                host.shard.wallMs(),
                host.state().highWatermark());
        if (start > (row.getClosed() ? 0 : row.getContent().getStartOffset())) {
            if (start > expiry.getEndOffset()
                    && host.ports.image().get().featureLevel() >= FeatureLevel.TIER_EXPIRIES) {
                expiry = policy.expiry(start);
            }
            raiseStart(start, nowMs);
        }
    }

    private void raiseStart(long offset, long nowMs) {
        expiredOffset = Math.max(expiredOffset, offset);
        host.accept((r, now, out) -> r.onTrimRequested(offset, now, out), nowMs);
    }

    private TierPolicy.@Nullable Upload dueUpload(TierRecord row, TierPolicy policy, long nowMs) {
        long endOffset = row.getContent().getEndOffset();
        long stableOffset = Tiers.isLeaving(row)
                ? endOffset
                : host.reachableEnd(host.replica.transactions().lastStableOffset());
        backlogSinceMs = stableOffset > endOffset ? Math.min(backlogSinceMs, nowMs) : NEVER;
        long waitedMs = backlogSinceMs == NEVER ? 0 : nowMs - backlogSinceMs;
        TierPolicy.Upload upload =
                policy.upload(host.log(), endOffset, stableOffset, service.space(), host.shard.wallMs(), waitedMs);
        upload = pace.admit(upload, policy, host.log(), endOffset, service.space(), nowMs);
        dueSinceMs = upload == null ? NEVER : Math.min(dueSinceMs, nowMs);
        return upload;
    }

    private @Nullable Running next(
            TierRecord row, TopicImage topic, TierPolicy policy, TierPolicy.@Nullable Upload upload, long nowMs) {
        ClusterImage image = host.ports.image().get();
        String prefix = TierKey.prefix(Tiers.id(image), host.key);
        TierContent content = row.getContent();
        if (needsCheck || nowMs >= heldDueMs) {
            NewerRoots roots = new NewerRoots(
                    row,
                    host.replica.epochs(),
                    core.localStartOffset(),
                    host.log().logEndOffset());
            boolean wasFailedBack = topic.status().getTruncationsCount() > 0;
            return new Running(new RootCheck(roots, prefix, host.log(), wasFailedBack, image), row, Kind.CHECK);
        }
        if (core.localStartOffset() > content.getEndOffset()) {
            onGap(row, nowMs);
            return null;
        }
        if (audit.isDue(host.state().replicas(), nowMs)) {
            if (!content.getRootKey().isEmpty() && core.localStartOffset() < content.getEndOffset()) {
                RepairPlan plan = new RepairPlan(content, prefix, core.localStartOffset(), audit.suspectKey());
                TierJob repair = new RepairJob(
                        row,
                        plan,
                        describe(topic),
                        policy.objectBytes(),
                        LocalCopy.of(host).source());
                return new Running(repair, row, Kind.REPAIR);
            }
            endAudit(nowMs);
        }
        boolean isSurveyed = oldestVersion == row.getVersion()
                && (publishedStart == content.getStartOffset()
                        || !pace.admitsRoot(content.getStartOffset(), oldest, nowMs));
        if (upload == null && isSurveyed && error.isEmpty()) {
            return null;
        }
        TierPolicy.Upload due = upload == null ? new TierPolicy.Upload(0, 0) : upload;
        return new Running(
                new UploadJob(
                        row,
                        prefix,
                        describe(topic),
                        policy,
                        due,
                        LocalCopy.of(host).source()),
                row,
                Kind.UPLOAD);
    }

    private TierRoot describe(TopicImage topic) {
        TierRoot root = TierSource.describe(host.ports.image().get(), topic, host.shard.wallMs());
        return expiry.getEndOffset() > 0 ? root.toBuilder().setExpiry(expiry).build() : root;
    }

    /** The disk begins above the tier's end, and the store has no root that closes the gap. */
    private void onGap(TierRecord row, long nowMs) {
        long localStart = core.localStartOffset();
        boolean wasDeleted = localStart <= row.getLooseEndOffset() && !row.getRecovered();
        boolean mayBeOnFollower = core.followerStarts().values().stream().anyMatch(start -> start < localStart);
        boolean isUnlisted = localStart <= row.getLooseEndOffset()
                || row.getContent().getRootKey().isEmpty();
        if (wasDeleted || (isUnlisted && !mayBeOnFollower)) {
            raiseStart(localStart, nowMs);
            return;
        }
        needsCheck = true;
        onFailure(
                "offsets " + row.getContent().getEndOffset() + " to " + (localStart - 1) + " are neither on this broker"
                        + " nor in a complete root; " + advice(row),
                nowMs);
    }

    private String advice(TierRecord row) {
        return LossAdvice.ofLeader(row.getContent(), core.localStartOffset(), core.followerStarts());
    }

    private void advance(Running job) {
        TierChange change = job.done == null ? null : job.done.change();
        if (change != null) {
            commit(job, change);
            return;
        }
        try {
            service.attached().run(job.job, step -> host.log.deliver((same, endedMs) -> onStep(job, step, endedMs)));
            job.isBusy = true;
        } catch (TierException detached) {
            running = null;
            error = detached.getMessage();
        }
    }

    private void onStep(Running job, TierJob.Step step, long nowMs) {
        job.isBusy = false;
        if (!job.equals(running) || !isCurrent()) {
            return;
        }
        if (step instanceof TierJob.Failed failed) {
            onFailed(job, failed.cause(), nowMs);
        } else if (step instanceof TierJob.Confirm) {
            confirm(job);
        } else if (step instanceof TierJob.Done done && done.change() == null) {
            onFinished(job, done, job.base.getVersion(), nowMs);
        } else {
            job.done = step instanceof TierJob.Done done ? done : null;
            advance(job);
        }
    }

    /** Sends a change that changes nothing, which the controller accepts only from the current leader. */
    private void confirm(Running job) {
        job.isBusy = true;
        service.commits()
                .submit(
                        addressed(TierChange.newBuilder())
                                .setLogEndOffset(host.log().logEndOffset())
                                .build(),
                        false,
                        outcome -> host.log.deliver((same, nowMs) -> {
                            job.isBusy = false;
                            if (job.equals(running) && outcome != ErrorCode.ERROR_CODE_UNSPECIFIED) {
                                running = null;
                                retryMs = nowMs + RETRY_MS;
                            }
                        }));
    }

    /** The same change is sent until the image shows some successor of its row, so an unknown outcome needs no new upload. */
    private void commit(Running job, TierChange change) {
        job.isBusy = true;
        TierChange fenced = addressed(change.toBuilder())
                .setExpectedVersion(job.base.getVersion())
                .setExpectedEndOffset(job.base.getContent().getEndOffset())
                .build();
        service.commits()
                .submit(
                        fenced,
                        false,
                        outcome -> host.log.deliver((same, nowMs) -> {
                            job.isBusy = false;
                            if (job.equals(running)) {
                                retryMs = nowMs + RETRY_MS;
                                if (outcome == ErrorCode.ERROR_CODE_INVALID_REQUEST) {
                                    running = null;
                                    onFailure(
                                            "the controller refused the root "
                                                    + change.getContent().getRootKey(),
                                            nowMs);
                                }
                            }
                        }));
    }

    private void onFailed(Running job, Exception cause, long nowMs) {
        if (cause instanceof TierException failed && failed.kind() == TierException.Kind.UNAVAILABLE) {
            // The job keeps the objects that it has uploaded.
            onFailure(failed.getMessage(), nowMs);
            return;
        }
        running = null;
        if (cause instanceof TierException lost) {
            needsCheck = true;
            if (job.kind == Kind.UPLOAD) {
                audit.onLoss(job.base.getContent().getRootKey());
            } else if (job.kind == Kind.REPAIR) {
                endAudit(nowMs);
            }
            onFailure(lost.getMessage() + "; " + advice(job.base), nowMs);
        } else if (cause instanceof DamagedLogException damaged) {
            onFailure("the local log is corrupt: " + damaged.getMessage(), nowMs);
            host.damaged(String.valueOf(damaged.getMessage()), nowMs);
        } else if (!(cause instanceof OffsetOutOfRangeException)) {
            onFailure("failed to read the local log: " + cause, nowMs);
        }
    }

    private void onFailure(String message, long nowMs) {
        if (failures == 0) {
            LOG.warn("{}: cannot upload to the tier, so local records are kept: {}", host.label(), message);
        }
        error = message;
        retryMs = nowMs + Math.min(RETRY_MAX_MS, RETRY_MS << Math.min(failures++, 8));
    }
}
