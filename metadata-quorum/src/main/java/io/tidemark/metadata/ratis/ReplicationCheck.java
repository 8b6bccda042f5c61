// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.remote.LoopThread;
import io.tidemark.metadata.remote.QuorumMember;
import io.tidemark.metadata.remote.QuorumView;
import io.tidemark.v1.VoterReplication;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Finds out on the leader which voters replicate: it appends an empty command and waits for each follower to store it.
 * Heartbeats would not do, because a follower with a hung disk still responds to them. Concurrent callers share one
 * check. Thread-safe.
 */
final class ReplicationCheck {
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long POLL_MS = 25;

    private final QuorumDivision division;
    private final VoterDiscovery discovery;
    private final Supplier<QuorumView> view;
    private final LoopThread thread;
    private final Runnable appendNoOp;
    private CompletableFuture<List<VoterReplication>> current = CompletableFuture.completedFuture(List.of());

    ReplicationCheck(
            QuorumDivision division,
            VoterDiscovery discovery,
            Supplier<QuorumView> view,
            LoopThread thread,
            Runnable appendNoOp) {
        this.division = division;
        this.discovery = discovery;
        this.view = view;
        this.thread = thread;
        this.appendNoOp = appendNoOp;
    }

    /** One entry per voter; empty if this node does not lead. */
    synchronized CompletableFuture<List<VoterReplication>> run() {
        if (current.isDone()) {
            current = runUntil(states -> states.stream().allMatch(VoterReplication::getReplicating));
        }
        return current;
    }

    /** Like {@link #run}, but not shared, and ends as soon as the condition holds. */
    CompletableFuture<List<VoterReplication>> runUntil(Predicate<List<VoterReplication>> enough) {
        CompletableFuture<List<VoterReplication>> result = new CompletableFuture<>();
        if (!thread.offer(() -> start(enough, result))) {
            result.complete(List.of());
        }
        return result;
    }

    private void start(Predicate<List<VoterReplication>> enough, CompletableFuture<List<VoterReplication>> result) {
        long targetIndex = lastIndex() + 1;
        long deadlineNanos = System.nanoTime() + WAIT_NANOS;
        appendNoOp.run();
        thread.after(POLL_MS, () -> poll(targetIndex, deadlineNanos, enough, result));
    }

    private void poll(
            long targetIndex,
            long deadlineNanos,
            Predicate<List<VoterReplication>> enough,
            CompletableFuture<List<VoterReplication>> result) {
        List<VoterReplication> states = division.isLeaderReady() ? states(targetIndex) : List.of();
        if (states.isEmpty() || enough.test(states) || System.nanoTime() - deadlineNanos >= 0) {
            result.complete(states);
        } else {
            thread.after(POLL_MS, () -> poll(targetIndex, deadlineNanos, enough, result));
        }
    }

    private List<VoterReplication> states(long targetIndex) {
        Map<RaftPeerId, Long> stored = division.storedIndices();
        List<VoterReplication> states = new ArrayList<>();
        for (QuorumMember voter : view.get().voters()) {
            long index = stored.getOrDefault(QuorumIdentity.peerId(voter), -1L);
            states.add(VoterReplication.newBuilder()
                    .setNodeId(voter.nodeId())
                    .setMatchIndex(index)
                    .setReplicating(index >= targetIndex && !discovery.hasOtherDisk(voter))
                    .build());
        }
        return states;
    }

    private long lastIndex() {
        TermIndex last = division.lastEntry();
        return last == null ? -1 : last.getIndex();
    }
}
