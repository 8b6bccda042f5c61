// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.RecoveryState;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;

/**
 * A partition while one command is decided. However many steps the command takes, the result is one change: the
 * partition epoch grows by one, and the leader epoch by one if leadership moved, unless it is raised further.
 */
final class PartitionDraft {
    final PartitionImage before;
    List<Integer> replicas;
    List<Integer> adding;
    List<Integer> removing;
    List<Integer> isr;
    List<Integer> elr;
    List<Integer> lastKnownElr;
    /** Entries that are no longer in {@link #elr} are dropped from the result. */
    List<Integer> unverifiedElr;

    int leader;
    int minIsr;
    int minRacks;
    SortedMap<Integer, String> racks;
    RecoveryState recovery;
    long throttleBytesPerS;
    /** A replica that must not be elected by this command; {@link PartitionImage#NO_LEADER} for none. */
    int barred = PartitionImage.NO_LEADER;

    private boolean uncleanElection;
    private boolean bumpLeaderEpoch;
    private boolean bumpPartitionEpoch;
    private int lowestLeaderEpoch;

    PartitionDraft(PartitionImage before) {
        this.before = before;
        this.replicas = before.replicas();
        this.adding = before.adding();
        this.removing = before.removing();
        this.isr = before.isr();
        this.elr = before.elr();
        this.lastKnownElr = before.lastKnownElr();
        this.unverifiedElr = before.unverifiedElr();
        this.leader = before.leader();
        this.minIsr = before.minIsr();
        this.minRacks = before.minRacks();
        this.racks = before.racks();
        this.recovery = before.recovery();
        this.throttleBytesPerS = before.throttleBytesPerS();
    }

    boolean hasLeader() {
        return leader != PartitionImage.NO_LEADER;
    }

    /** See {@link PartitionImage#racksCovered}. */
    int racksCovered(Collection<Integer> brokerIds) {
        return minRacks == 1 ? 1 : image(0, 0).racksCovered(brokerIds);
    }

    /** Makes the result differ even if nothing else does. */
    void bumpPartitionEpoch() {
        bumpPartitionEpoch = true;
    }

    /** Fences everyone who acts in the present leader epoch, also when the leader stays. */
    void bumpLeaderEpoch() {
        bumpLeaderEpoch = true;
    }

    /** Skips leader epochs, if that is needed to reach this one. */
    void raiseLeaderEpochTo(int leaderEpoch) {
        lowestLeaderEpoch = Math.max(lowestLeaderEpoch, leaderEpoch);
    }

    /** As {@link #bumpLeaderEpoch}, to an epoch that is also above one of another cluster. */
    void bumpLeaderEpochAbove(int leaderEpoch) {
        bumpLeaderEpoch = true;
        raiseLeaderEpochTo(leaderEpoch + 1);
    }

    /** Makes an eligible leader replica the leader and the only member of the ISR. */
    void electFromElr(int brokerId) {
        leader = brokerId;
        isr = List.of(brokerId);
        elr = BrokerIds.without(elr, isr);
        // A lone leader that satisfies the minimum ISR commits alone, so no other replica stays eligible.
        ElrRules.clearIfEnough(this);
    }

    /** Makes the broker the only member, accepting that records may be lost (KIP-704). */
    void electUncleanly(int brokerId) {
        leader = brokerId;
        isr = List.of(brokerId);
        elr = List.of();
        lastKnownElr = List.of();
        recovery = RecoveryState.RECOVERING;
        uncleanElection = true;
    }

    PartitionImage result() {
        boolean newLeadership = leader != before.leader() || bumpLeaderEpoch || uncleanElection;
        int leaderEpoch = Math.max(before.leaderEpoch() + (newLeadership ? 1 : 0), lowestLeaderEpoch);
        PartitionImage unnumbered = image(leaderEpoch, before.partitionEpoch());
        return bumpPartitionEpoch || !unnumbered.equals(before)
                ? image(leaderEpoch, before.partitionEpoch() + 1)
                : before;
    }

    private PartitionImage image(int leaderEpoch, int partitionEpoch) {
        return new PartitionImage(
                replicas,
                adding,
                removing,
                isr,
                elr,
                lastKnownElr,
                leader,
                leaderEpoch,
                partitionEpoch,
                minIsr,
                recovery,
                uncleanElection ? leaderEpoch : before.lastUncleanLeaderEpoch(),
                throttleBytesPerS,
                BrokerIds.within(elr, unverifiedElr),
                minRacks,
                racks);
    }
}
