// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.util.ArrayList;
import java.util.List;

/**
 * A proposed ISR change that is not resolved yet. Each send is an attempt with its own id. An attempt without a
 * definite response may still be applied at any later time.
 */
final class IsrProposal {
    private final int partitionEpoch;
    private final boolean unflushed;
    /** Replicas it adds; they count for the high watermark from the start (guard G13). */
    private final List<Integer> added;

    private final List<Long> openAttempts = new ArrayList<>(2);
    private List<ReplicaLife> members;
    private boolean awaitsImage;
    private boolean isAnswered;
    private boolean isUrgent;
    private long lastSentMs;

    IsrProposal(int partitionEpoch, List<ReplicaLife> members, List<Integer> added, boolean unflushed) {
        this.partitionEpoch = partitionEpoch;
        this.members = members;
        this.added = added;
        this.unflushed = unflushed;
    }

    List<Integer> added() {
        return added;
    }

    Effect.ProposeIsr attempt(long proposalId, int leaderEpoch, long nowMs) {
        openAttempts.add(proposalId);
        isAnswered = false;
        isUrgent = false;
        lastSentMs = nowMs;
        return new Effect.ProposeIsr(proposalId, leaderEpoch, partitionEpoch, members, unflushed);
    }

    boolean isAttempt(long proposalId) {
        return openAttempts.contains(proposalId);
    }

    /** Takes the answer to an attempt; after an unknown outcome it stays open. */
    void onAnswer(IsrDecision decision) {
        isAnswered = true;
        switch (decision.outcome()) {
            case ACCEPTED, OUTDATED -> awaitsImage = true;
            case REFUSED -> openAttempts.remove(decision.proposalId());
            case UNKNOWN -> {}
        }
    }

    /**
     * Whether an attempt may still be carried out (guard G48). A refusal does not settle an expansion: a duplicate of
     * the refused request is accepted if the replica has become eligible meanwhile.
     */
    boolean mayStillLand() {
        return awaitsImage || !openAttempts.isEmpty() || !added.isEmpty();
    }

    /** Withdraws the change by proposing the committed members, which resolves it with a new partition epoch. */
    void proposeCommitted(List<ReplicaLife> committed) {
        // Commits wait for the refused member until then, so the withdrawal skips the retry pause.
        isUrgent |= committed.size() < members.size();
        members = committed;
    }

    /** Whether the next attempt is due: the last one was answered without effect a while ago. */
    boolean isRetryDue(long nowMs, long retryMs) {
        return isAnswered && !awaitsImage && (isUrgent || nowMs - lastSentMs >= retryMs);
    }
}
