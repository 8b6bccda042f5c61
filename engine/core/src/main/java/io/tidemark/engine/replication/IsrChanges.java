// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.util.ArrayList;
import java.util.List;

/** Decides when the leader proposes other in-sync replicas, and follows a proposal until metadata resolves it. */
final class IsrChanges {
    private final Leadership leadership;
    private final RequestIds numbering;
    private long notBeforeMs = Long.MIN_VALUE;

    IsrChanges(Leadership leadership, RequestIds numbering) {
        this.leadership = leadership;
        this.numbering = numbering;
    }

    /** Proposes that a follower joins after its fetch, if it qualifies. Its lag time is not checked here. */
    void onFollowerFetch(ReplicaProgress progress, long nowMs, Effects out) {
        if (mayPropose(nowMs) && mayJoin(progress)) {
            proposeJoin(List.of(progress), nowMs, out);
        }
    }

    /** Time passed or metadata changed: retries, recovery, joins, lag. */
    void consider(long nowMs, Effects out) {
        IsrProposal pending = leadership.isr.pending();
        if (pending != null) {
            if (pending.isRetryDue(nowMs, leadership.config.proposalRetryMs())) {
                send(pending, nowMs, out);
            }
        } else if (isRecovering()) {
            // In a flushed topic the log that everyone adopts must be on disk before it counts as complete.
            if (nowMs >= notBeforeMs && coversCommitted(leadership.log.countedEndOffset())) {
                propose(List.of(leadership.config.brokerId()), List.of(), nowMs, out);
            }
        } else if (mayPropose(nowMs)) {
            considerMembers(nowMs, out);
        }
    }

    /** Metadata has a new partition epoch: nothing holds back the next proposal. */
    void onCommitted() {
        notBeforeMs = Long.MIN_VALUE;
    }

    /** Handles the controller's response. The ISR itself is taken only from the metadata image (guard G28). */
    void onDecision(IsrDecision decision, long nowMs) {
        IsrProposal pending = leadership.isr.pending();
        if (pending == null || !pending.isAttempt(decision.proposalId())) {
            return;
        }
        pending.onAnswer(decision);
        if (decision.outcome() != IsrDecision.Outcome.REFUSED) {
            return;
        }
        if (pending.mayStillLand()) {
            pending.proposeCommitted(livesOf(leadership.isr.committed()));
        } else {
            leadership.isr.rollBack();
            notBeforeMs = nowMs + leadership.config.proposalRetryMs();
        }
    }

    private void considerMembers(long nowMs, Effects out) {
        List<ReplicaProgress> joining = new ArrayList<>();
        for (ReplicaProgress progress : leadership.followers.all()) {
            if (mayJoin(progress) && isCaughtUp(progress, nowMs)) {
                joining.add(progress);
            }
        }
        if (!joining.isEmpty()) {
            proposeJoin(joining, nowMs, out);
            return;
        }
        List<Integer> staying = new ArrayList<>();
        for (int replica : leadership.isr.committed()) {
            if (isInSync(replica, nowMs)) {
                staying.add(replica);
            }
        }
        if (!leadership.assignment().meetsMinimum(staying)) {
            staying = leadership.isr.committed().stream()
                    .filter(replica -> isInSync(replica, nowMs) || hasJustJoined(replica, nowMs))
                    .toList();
        }
        if (staying.size() < leadership.isr.committed().size() || mayConfirmFlush()) {
            propose(staying, List.of(), nowMs, out);
        }
    }

    /** Whether every replica that can be elected cleanly has fsynced what was committed before the topic became flushed (R59). */
    boolean mayConfirmFlush() {
        return leadership.assignment().unflushed()
                && leadership.log.flushBeforeCount()
                && !leadership.isBelowMinimum()
                && coversCommitted(leadership.log.flushedEndOffset())
                && leadership.followers.all().stream()
                        .filter(progress -> leadership.isr.isMaximal(progress.replica))
                        .allMatch(this::holdsAllCommitted);
    }

    private boolean mayPropose(long nowMs) {
        return !leadership.isr.isProposalOpen() && !isRecovering() && nowMs >= notBeforeMs;
    }

    /** Until metadata has confirmed a leader that was elected uncleanly, the ISR does not change (KIP-704). */
    private boolean isRecovering() {
        return leadership.assignment().recovering();
    }

    boolean mayJoin(ReplicaProgress progress) {
        return !leadership.isr.isCommitted(progress.replica)
                && holdsAllCommitted(progress)
                && leadership.isEligible(progress);
    }

    /** Whether the follower fetched in this epoch and holds all that may be committed. */
    private boolean holdsAllCommitted(ReplicaProgress progress) {
        return progress.isFetching() && coversCommitted(progress.countedEndOffset(leadership.log.flushBeforeCount()));
    }

    /** This leader's high watermark may be below the true one, but its epoch start is not (guard G25). */
    private boolean coversCommitted(long endOffset) {
        return endOffset >= leadership.epochStartOffset && endOffset >= leadership.log.highWatermark();
    }

    /** A member that is not known as a replica is out of sync; the leader itself never is. */
    private boolean isInSync(int replica, long nowMs) {
        if (replica == leadership.config.brokerId()) {
            return true;
        }
        ReplicaProgress progress = leadership.followers.of(replica);
        return progress != null && isCaughtUp(progress, nowMs - leadership.log.backlogMs);
    }

    private boolean hasJustJoined(int replica, long nowMs) {
        ReplicaProgress progress = leadership.followers.of(replica);
        return progress != null && progress.hasJustJoined(leadership.config.lagMaxMs(), nowMs);
    }

    private boolean isCaughtUp(ReplicaProgress progress, long nowMs) {
        return progress.isCaughtUp(leadership.log, leadership.config.lagMaxMs(), nowMs);
    }

    private void proposeJoin(List<ReplicaProgress> joining, long nowMs, Effects out) {
        joining.forEach(progress -> progress.onJoinProposed(nowMs));
        List<Integer> added = joining.stream().map(progress -> progress.replica).toList();
        List<Integer> members = new ArrayList<>(leadership.isr.committed());
        members.addAll(added);
        propose(members, added, nowMs, out);
    }

    private void propose(List<Integer> members, List<Integer> added, long nowMs, Effects out) {
        IsrProposal proposal = new IsrProposal(
                leadership.assignment().partitionEpoch(),
                livesOf(members),
                added,
                leadership.assignment().unflushed() && !mayConfirmFlush());
        leadership.isr.propose(proposal);
        send(proposal, nowMs, out);
    }

    private void send(IsrProposal proposal, long nowMs, Effects out) {
        out.emit(proposal.attempt(numbering.next(), leadership.leaderEpoch, nowMs));
    }

    /** Pairs each member with the broker epoch of its last fetch or, if it has not fetched, of its registration. */
    private List<ReplicaLife> livesOf(List<Integer> members) {
        List<ReplicaLife> lives = new ArrayList<>(members.size());
        for (int member : members) {
            ReplicaProgress progress = leadership.followers.of(member);
            boolean isKnown = progress != null && progress.brokerEpoch() != ReplicaProgress.UNKNOWN;
            long brokerEpoch =
                    isKnown && progress != null ? progress.brokerEpoch() : leadership.registeredEpoch(member);
            lives.add(new ReplicaLife(member, brokerEpoch));
        }
        return List.copyOf(lives);
    }
}
