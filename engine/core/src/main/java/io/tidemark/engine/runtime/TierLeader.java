// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.OffsetOutOfRangeException;
import io.tidemark.engine.log.RetainedSegment;
import io.tidemark.engine.log.TierInputs;
import io.tidemark.engine.runtime.TierRun.Kind;
import io.tidemark.engine.runtime.TierRun.Phase;
import io.tidemark.engine.runtime.tier.RepairJob;
import io.tidemark.engine.runtime.tier.RootCheck;
import io.tidemark.engine.runtime.tier.TierJob;
import io.tidemark.engine.runtime.tier.TierService;
import io.tidemark.engine.runtime.tier.UploadJob;
import io.tidemark.engine.tier.HeldRoot;
import io.tidemark.engine.tier.LossAdvice;
import io.tidemark.engine.tier.NewerRoots;
import io.tidemark.engine.tier.RepairPlan;
import io.tidemark.engine.tier.TierAudit;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.engine.tier.TierPace;
import io.tidemark.engine.tier.TierPolicy;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.rate.ExponentialBackoff;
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
 * A leader's work for a tiered partition during one leader epoch. It runs one {@link TierRun job} at a time: first a check of the
 * store, then repairs and uploads as they become due. {@link TierStart} maintains the log start beside them. Shard thread only.
 *
 * <p>The <i>row</i> is the partition's {@link TierRecord} in the metadata. A <i>root</i> is the object that lists the uploaded
 * records. A job writes a new root, and commits it by asking the controller to name it in the row.
 */
final class TierLeader {
    private static final Logger LOG = LoggerFactory.getLogger(TierLeader.class);
    private static final long RETRY_MS = 1_000;
    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(RETRY_MS, 8_000);
    private static final long NEVER = Long.MAX_VALUE;

    private final PartitionHost host;
    private final TierService service;
    private final TierInputs<?> core;
    private final int leaderEpoch;
    private final HeadWriter head;
    private final TierAudit audit = new TierAudit();
    final TierErasure erasure;
    private final TierPace pace;
    private final TierStart logStart;

    private State state = State.UNCHECKED;

    /** The current job, if any. Results of any other job arrive too late, and are ignored. */
    private @Nullable TierRun running;

    /** Describes the roots of another history that the last check preserved for the operator. Empty if there are none. */
    private String held = "";

    /** When to check again, to notice that the operator has released those roots. {@link #NEVER} if there are none. */
    private long heldDueMs = NEVER;

    /** The first data objects of the tier, which retention deletes next. Valid only while the row has {@link #oldestVersion}. */
    private List<RetainedSegment> oldest = List.of();

    /** The row's version when the last upload job ended, or -1 before the first. */
    private long oldestVersion = -1;

    /**
     * The row's start when the last finished upload job began, or -1. If the row has another one now, a new root is needed, because a
     * cluster that takes the topic over learns the start from the root.
     */
    private long publishedStart = -1;

    /** Since when stable records have waited above the tier's end. {@link #NEVER} if there are none; restarts when the end rises. */
    private long backlogSinceMs = NEVER;

    /** Since when an upload has been due. {@link #NEVER} if none is; restarts when the tier's end rises. */
    private long dueSinceMs = NEVER;

    /** {@link #check} neither starts nor resumes a job before this time. Never more than the longest {@link #BACKOFF} ahead. */
    private long retryMs = Long.MIN_VALUE;

    /** The failures since the last finished upload job. Invariant: if it is positive, {@link #error} has been set. */
    private int failures;

    /** The latest failure. Only a finished upload job clears it, so one runs even if there is nothing to upload. */
    private String error = "";

    /**
     * Whether the row is known to cover all that the store holds. Uploads and repairs start only in {@link #CHECKED}.
     *
     * <pre>
     * UNCHECKED, IN_DOUBT --a check ends--------------> CHECKED
     * CHECKED             --records turn out missing--> IN_DOUBT
     * </pre>
     */
    private enum State {
        /** The store may have a newer root, from the previous leader or from a commit that the quorum has lost. */
        UNCHECKED,
        /** The row has taken up every root that it can use. */
        CHECKED,
        /** An object is lost, or the disk begins above the tier's end. A newer root may have the records. */
        IN_DOUBT
    }

    TierLeader(PartitionHost host, TierService service, TierInputs<?> core) {
        this.host = host;
        this.service = service;
        this.core = core;
        this.leaderEpoch = host.replica.leaderEpoch();
        this.erasure = new TierErasure(leaderEpoch == 0 ? () -> 0 : service::deleteDelayMs);
        this.head = new HeadWriter(host, service);
        this.pace = new TierPace(service::paceMs);
        this.logStart = new TierStart(host, service, core, this::addressed);
    }

    boolean isCurrent() {
        return host.replica.leaderEpoch() == leaderEpoch;
    }

    boolean hasChecked() {
        return state != State.UNCHECKED;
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

    void commitStart(TierRecord row, long nowMs) {
        logStart.commit(row, nowMs);
    }

    private TierChange.Builder addressed(TierChange.Builder change) {
        return change.setTopicId(Uuids.toBytes(host.key.topicId()))
                .setPartition(host.key.partition())
                .setLeaderEpoch(leaderEpoch);
    }

    /** Does whatever is due. A job whose row has been replaced ends first. */
    void check(TierRecord row, TopicImage topic, TierPolicy policy, long nowMs) {
        TierRun job = running;
        if (job != null && !isSame(job.base, row)) {
            onReplaced(job, row, nowMs);
        }
        logStart.expire(row, policy, oldestVersion == row.getVersion() ? oldest : List.of(), nowMs);
        logStart.commit(row, nowMs);
        if (hasChecked() && !row.getClosed()) {
            head.check(row.getContent(), nowMs);
        }
        TierPolicy.Upload upload = row.getClosed() ? null : dueUpload(row, policy, nowMs);
        if (nowMs < retryMs) {
            return;
        }
        if (running == null && (row.getClosed() || state == State.CHECKED)) {
            String prefix = TierKey.prefix(Tiers.id(host.ports.image().get()), host.key);
            TierJob erase = erasure.next(row, prefix, () -> describe(topic), nowMs);
            running = erase == null ? null : new TierRun(erase, row, Kind.ERASE);
        }
        if (running == null && !row.getClosed()) {
            running = next(row, topic, policy, upload, nowMs);
        }
        if (running != null && !running.isInFlight() && (running.kind == Kind.ERASE || !row.getClosed())) {
            advance(running);
        }
    }

    private static boolean isSame(TierRecord base, TierRecord row) {
        return base.getVersion() == row.getVersion()
                && base.getContent().getEndOffset() == row.getContent().getEndOffset();
    }

    /** The image shows a successor of the job's row. If that names the job's root, its commit has succeeded. */
    private void onReplaced(TierRun job, TierRecord row, long nowMs) {
        running = null;
        retryMs = Long.MIN_VALUE;
        TierChange change = job.change();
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

    private void onFinished(TierRun job, TierJob.Done done, long version, long nowMs) {
        running = null;
        if (job.kind == Kind.CHECK) {
            state = State.CHECKED;
            onHeld(((RootCheck) job.job).held(), nowMs);
            return;
        }
        if (job.kind == Kind.REPAIR) {
            endAudit(nowMs);
            return;
        } else if (job.kind == Kind.ERASE) {
            erasure.onFinished(job.job);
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

    /** The most urgent job that is due: a check, a repair or an upload. An upload without records only renews the root. */
    private @Nullable TierRun next(
            TierRecord row, TopicImage topic, TierPolicy policy, TierPolicy.@Nullable Upload upload, long nowMs) {
        ClusterImage image = host.ports.image().get();
        String prefix = TierKey.prefix(Tiers.id(image), host.key);
        TierContent content = row.getContent();
        if (state != State.CHECKED || nowMs >= heldDueMs) {
            NewerRoots roots = new NewerRoots(
                    row,
                    host.replica.epochs(),
                    core.localStartOffset(),
                    host.log().logEndOffset());
            boolean wasFailedBack = topic.status().getTruncationsCount() > 0;
            return new TierRun(new RootCheck(roots, prefix, host.log(), wasFailedBack, image), row, Kind.CHECK);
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
                return new TierRun(repair, row, Kind.REPAIR);
            }
            endAudit(nowMs);
        }
        boolean isRootCurrent = oldestVersion == row.getVersion()
                && (publishedStart == content.getStartOffset()
                        || !pace.admitsRoot(content.getStartOffset(), oldest, nowMs));
        if (upload == null && isRootCurrent && error.isEmpty()) {
            return null;
        }
        TierPolicy.Upload due = upload == null ? new TierPolicy.Upload(0, 0) : upload;
        return new TierRun(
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
        TierExpiry expiry = logStart.expiry();
        return expiry.getEndOffset() > 0 ? root.toBuilder().setExpiry(expiry).build() : root;
    }

    /**
     * The disk begins above the tier's end, and the check has found no root with the records between. For example, the tier ends at
     * 100 and the disk begins at 150. If offsets 100 to 149 were deleted before tiering began, or if no root ever listed them and no
     * follower has them, the log now starts at 150. Otherwise they may still be recovered, so the leader reports them and waits.
     */
    private void onGap(TierRecord row, long nowMs) {
        long localStart = core.localStartOffset();
        boolean wasDeleted = localStart <= row.getLooseEndOffset() && !row.getRecovered();
        boolean mayBeOnFollower = core.followerStarts().values().stream().anyMatch(start -> start < localStart);
        boolean isUnlisted = localStart <= row.getLooseEndOffset()
                || row.getContent().getRootKey().isEmpty();
        if (wasDeleted || (isUnlisted && !mayBeOnFollower)) {
            logStart.raise(localStart, nowMs);
            return;
        }
        doubtRow();
        onFailure(
                "offsets " + row.getContent().getEndOffset() + " to " + (localStart - 1) + " are neither on this broker"
                        + " nor in a complete root; " + advice(row),
                nowMs);
    }

    private void doubtRow() {
        if (state == State.CHECKED) {
            state = State.IN_DOUBT;
        }
    }

    private String advice(TierRecord row) {
        return LossAdvice.ofLeader(row.getContent(), core.localStartOffset(), core.followerStarts());
    }

    private void advance(TierRun job) {
        TierChange change = job.change();
        if (change != null) {
            commit(job, change);
            return;
        }
        try {
            service.attached().run(job.job, step -> host.log.deliver((same, endedMs) -> onStep(job, step, endedMs)));
            job.phase = Phase.WORKING;
        } catch (TierException detached) {
            running = null;
            error = detached.getMessage();
        }
    }

    private void onStep(TierRun job, TierJob.Step step, long nowMs) {
        job.phase = Phase.READY;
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

    /** Asks whether this broker still leads, with an empty change. The controller refuses it from a deposed leader. */
    private void confirm(TierRun job) {
        job.phase = Phase.CONFIRMING;
        service.commits()
                .submit(
                        addressed(TierChange.newBuilder())
                                .setLogEndOffset(host.log().logEndOffset())
                                .build(),
                        false,
                        outcome -> host.log.deliver((same, nowMs) -> {
                            job.phase = Phase.READY;
                            if (job.equals(running) && outcome != ErrorCode.ERROR_CODE_UNSPECIFIED) {
                                running = null;
                                retryMs = nowMs + RETRY_MS;
                            }
                        }));
    }

    /**
     * Asks the controller to name the job's root in the row. The request applies only to the row that the job began with, so it is
     * safe to repeat. After a timeout it is simply sent again, until the image shows a newer row.
     */
    private void commit(TierRun job, TierChange change) {
        job.phase = Phase.COMMITTING;
        TierChange fenced = addressed(change.toBuilder())
                .setExpectedVersion(job.base.getVersion())
                .setExpectedEndOffset(job.base.getContent().getEndOffset())
                .build();
        service.commits()
                .submit(
                        fenced,
                        false,
                        outcome -> host.log.deliver((same, nowMs) -> {
                            job.phase = Phase.AWAITING_ROW;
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

    private void onFailed(TierRun job, Exception cause, long nowMs) {
        if (cause instanceof TierException failed && failed.kind() == TierException.Kind.UNAVAILABLE) {
            // The job keeps the objects that it has uploaded.
            onFailure(failed.getMessage(), nowMs);
            return;
        }
        running = null;
        if (cause instanceof TierException lost) {
            doubtRow();
            if (job.kind == Kind.UPLOAD) {
                audit.onLoss(job.base.getContent().getRootKey());
            } else if (job.kind == Kind.REPAIR) {
                endAudit(nowMs);
            }
            onFailure(lost.getMessage() + "; " + advice(job.base), nowMs);
        } else if (cause instanceof DamagedLogException damaged) {
            onFailure("the local log is corrupt: " + damaged.getMessage(), nowMs);
            host.damage.damaged(String.valueOf(damaged.getMessage()), nowMs);
        } else if (!(cause instanceof OffsetOutOfRangeException)) {
            onFailure("failed to read the local log: " + cause, nowMs);
        }
    }

    private void onFailure(String message, long nowMs) {
        if (failures == 0) {
            LOG.warn("{}: cannot upload to the tier, so local records are kept: {}", host.label(), message);
        }
        error = message;
        retryMs = nowMs + BACKOFF.afterFailuresMs(failures++);
    }
}
