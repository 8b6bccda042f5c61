// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

/**
 * Limits the length of the lease a controller may grant. A controller partitioned from the quorum is unaware of its
 * successor, which fences brokers one full lease after its election. A granted lease must end before then. It is therefore
 * shortened by the time a majority of voters has been silent beyond half the minimum election timeout. The other half
 * allows for delayed responses.
 */
public final class LeaseGrant {
    private LeaseGrant() {}

    /**
     * The lease to grant now; 0 when none may be.
     *
     * @param fullMs the lease of a controller that is in touch with the quorum
     * @param majoritySilenceMs time since a majority of the voters, the controller among them, was heard
     * @param electionTimeoutMinMs shortest time without a leader's message after which a voter stands for election
     */
    public static int leaseMs(int fullMs, long majoritySilenceMs, int electionTimeoutMinMs) {
        long lateMs = Math.max(0, majoritySilenceMs - electionTimeoutMinMs / 2);
        return (int) Math.max(0, fullMs - lateMs);
    }

    /**
     * Time since a majority of the voters was heard.
     *
     * @param followerSilencesMs per other voter the time since it was heard; sorted by this call
     */
    public static long majoritySilenceMs(long[] followerSilencesMs) {
        java.util.Arrays.sort(followerSilencesMs);
        int needed = (followerSilencesMs.length + 1) / 2;
        return needed == 0 ? 0 : followerSilencesMs[needed - 1];
    }
}
