// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.remote.QuorumMember;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Picks the initial voter that starts the first election early, to get a leader sooner. This affects only timing: the
 * votes decide, and if that voter is absent the others start an election soon after.
 */
final class FirstCandidate {
    /** Also the timeout for votes, so it must allow for a response over new connections. */
    static final int TIMEOUT_MIN_MS = 150;

    static final int TIMEOUT_MAX_MS = 250;

    private static final long WAIT_MS = 1_000;
    private static final long LOOK_MS = 10;

    private FirstCandidate() {}

    /** Whether this voter has the lowest id among several initial voters. */
    static boolean is(VoterAddress self, List<QuorumMember> founders) {
        return founders.size() > 1 && founders.stream().noneMatch(other -> other.nodeId() < self.nodeId());
    }

    /** Waits briefly for the others to listen, since a failed vote request is not retried soon. */
    static void awaitOthers(VoterAddress self, List<QuorumMember> founders) {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MS);
        for (QuorumMember other : founders) {
            while (other.nodeId() != self.nodeId()
                    && ProcessProbe.isRefused(other.address().raft())
                    && System.nanoTime() - deadlineNanos < 0) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOK_MS));
            }
        }
    }
}
