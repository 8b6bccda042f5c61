// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control.internal;

import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.RecoveryState;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;

/**
 * A partition while one command is decided. However many steps the command takes, the result is one change: the
 * partition epoch grows by one, and the leader epoch by one if leadership moved, unless it is raised further.
 */
public final class PartitionDraft {
    final PartitionImage before;
    public List<Integer> replicas;
    public List<Integer> adding;
    public List<Integer> removing;
    public List<Integer> isr;
    public List<Integer> elr;
    public List<Integer> lastKnownElr;
    /** Entries that are no longer in {@link #elr} are dropped from the result. */
    public List<Integer> unverifiedElr;

    public int leader;
    public int minIsr;
    public int minRacks;
    public SortedMap<Integer, String> racks;
    public RecoveryState recovery;
    public long throttleBytesPerS;
    /** A replica that must not be elected by this command; {@link PartitionImage#NO_LEADER} for none. */
    public int barred = PartitionImage.NO_LEADER;

    private boolean uncleanElection;
    private boolean bumpLeaderEpoch;
    private boolean bumpPartitionEpoch;
    private int lowestLeaderEpoch;

    public PartitionDraft(PartitionImage before) {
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

    public boolean hasLeader() {
        return leader != PartitionImage.NO_LEADER;
    }

    /** See {@link PartitionImage#racksCovered}. */
    public int racksCovered(Collection<Integer> brokerIds) {
        return minRacks == 1 ? 1 : image(0, 0).racksCovered(brokerIds);
    }

    /** Makes the result differ even if nothing else does. */
    public void bumpPartitionEpoch() {
        bumpPartitionEpoch = true;
    }

    /** Fences everyone who acts in the present leader epoch, also when the leader stays. */
    public void bumpLeaderEpoch() {
        bumpLeaderEpoch = true;
    }

    /** Skips leader epochs, if that is needed to reach this one. */
    public void raiseLeaderEpochTo(int leaderEpoch) {
        lowestLeaderEpoch = Math.max(lowestLeaderEpoch, leaderEpoch);
    }

    /** As {@link #bumpLeaderEpoch}, to an epoch that is also above one of another cluster. */
    public void bumpLeaderEpochAbove(int leaderEpoch) {
        bumpLeaderEpoch = true;
        raiseLeaderEpochTo(leaderEpoch + 1);
    }

    /** Makes an eligible leader replica the leader and the only member of the ISR. */
    public void electFromElr(int brokerId) {
        leader = brokerId;
        isr = List.of(brokerId);
        elr = BrokerIds.without(elr, isr);
        // A lone leader that satisfies the minimum ISR commits alone, so no other replica stays eligible.
        ElrRules.clearIfEnough(this);
    }

    /** Makes the broker the only member, accepting that records may be lost (KIP-704). */
    public void electUncleanly(int brokerId) {
        leader = brokerId;
        isr = List.of(brokerId);
        elr = List.of();
        lastKnownElr = List.of();
        recovery = RecoveryState.RECOVERING;
        uncleanElection = true;
    }

    public PartitionImage result() {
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
