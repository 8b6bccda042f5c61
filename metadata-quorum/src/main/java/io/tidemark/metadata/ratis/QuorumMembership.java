// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.remote.QuorumMember;
import io.tidemark.metadata.remote.QuorumMembers;
import io.tidemark.metadata.remote.QuorumPeers;
import io.tidemark.metadata.remote.QuorumView;
import io.tidemark.tls.NodeDialer;
import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.VoterReplication;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Changes the voters and transfers the leadership, on the leader. Ratis rejects concurrent changes. Thread-safe. */
final class QuorumMembership implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumMembership.class);
    private static final long DESCRIBE_MS = 3000;
    private static final long REPLACE_MS = 30_000;
    /** Ratis rejects writes during a transfer, so a failing one must end soon. */
    private static final long RESIGN_MS = 2000;

    private static final long POLL_MS = 25;

    private final QuorumDivision division;
    private final Supplier<QuorumView> view;
    private final QuorumPeers peers;
    private final VoterDiscovery discovery;
    private final ReplicationCheck replication;
    private final AtomicBoolean replacing = new AtomicBoolean();

    QuorumMembership(
            int nodeId,
            QuorumDivision division,
            Supplier<QuorumView> view,
            VoterDiscovery discovery,
            ReplicationCheck replication,
            NodeDialer dialer) {
        this.discovery = discovery;
        this.replication = replication;
        this.division = division;
        this.view = view;
        this.peers = new QuorumPeers("quorum-membership-" + nodeId, dialer);
    }

    /** Adds one voter that has returned with a new disk. Like any change of voters, it needs a majority of the old ones. */
    void replaceNewDisk() {
        QuorumMember voter = view.get().voters().stream()
                .filter(discovery::hasNewDisk)
                .findFirst()
                .orElse(null);
        if (voter == null || !replacing.compareAndSet(false, true)) {
            return;
        }
        LOG.warn("Voter {} has returned with a new disk, which replaces its old one", voter.nodeId());
        add(voter.address().grpc(), REPLACE_MS).whenComplete((answer, failure) -> {
            replacing.set(false);
            if (answer != null && !answer.isOk()) {
                LOG.warn("Failed to replace the disk of voter {}; retrying: {}", voter.nodeId(), answer.message());
            }
        });
    }

    CompletionStage<CommandAnswer> add(Endpoint grpc, long timeoutMs) {
        return peers.describe(grpc, Math.min(timeoutMs, DESCRIBE_MS))
                .thenCompose(answer -> add(answer, timeoutMs))
                .exceptionally(failure -> failed(
                        ErrorCode.ERROR_CODE_INVALID_REQUEST,
                        "the node at " + grpc + " does not respond (" + rootMessage(failure)
                                + "); start it with the quorum role first"));
    }

    private CompletionStage<CommandAnswer> add(DescribeQuorumResponse answer, long timeoutMs) {
        QuorumView now = view.get();
        QuorumMember joining = QuorumMembers.read(answer.getSelf());
        if (!answer.getClusterId().equals(now.clusterId())) {
            return refused("that node belongs to cluster " + answer.getClusterId() + ", this is " + now.clusterId());
        }
        if (!answer.getFounded()) {
            return refused("node " + joining.nodeId() + " has not found the quorum yet; list the voters in its"
                    + " controller.quorum.voters and try again");
        }
        if (answer.getGeneration() != now.generation()) {
            return refused(
                    "node " + joining.nodeId() + " has not joined the recovered quorum; list a current voter in its"
                            + " controller.quorum.voters and restart it with this software version");
        }
        if (now.voters().stream().anyMatch(joining::isSameVoter)) {
            return discovery.adopt(joining).thenCompose(routed -> confirmReplicating(joining));
        }
        List<QuorumMember> wanted = new ArrayList<>(now.voters());
        // Drop the node's previous directory, or two voters would share one address.
        wanted.removeIf(voter -> voter.nodeId() == joining.nodeId());
        wanted.add(joining);
        return discovery.adopt(joining).thenCompose(routed -> change(now.voters(), wanted, timeoutMs));
    }

    private CompletionStage<CommandAnswer> confirmReplicating(QuorumMember voter) {
        return replication
                .run()
                .thenApply(states -> isReplicating(voter, states)
                        ? CommandAnswer.ok(view.get().appliedIndex())
                        : failed(
                                ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE,
                                "node " + voter.nodeId() + " is a voter but does not replicate at "
                                        + voter.address().raft()
                                        + "; check its own entry in controller.quorum.voters"));
    }

    CompletionStage<CommandAnswer> remove(int nodeId, long timeoutMs) {
        QuorumView now = view.get();
        if (now.voter(nodeId) == null) {
            return refused("node " + nodeId + " is not among the voters");
        }
        if (now.voters().size() == 1) {
            return refused("node " + nodeId + " is the only voter; add another first");
        }
        List<QuorumMember> remaining =
                now.voters().stream().filter(voter -> voter.nodeId() != nodeId).toList();
        int majority = remaining.size() / 2 + 1;
        // Ratis starts a removal unconditionally, and from then on no leader is elected without this majority.
        return replication
                .runUntil(states -> replicating(remaining, states).size() >= majority)
                .thenCompose(states -> {
                    if (states.isEmpty()) {
                        return notController("this node lost the leadership; retry");
                    }
                    List<QuorumMember> live = replicating(remaining, states);
                    if (live.size() < majority) {
                        List<Integer> missing = remaining.stream()
                                .filter(voter -> !live.contains(voter))
                                .map(QuorumMember::nodeId)
                                .toList();
                        return refused("removing node " + nodeId
                                + " would leave the quorum without a majority, because voters " + missing
                                + " do not replicate; start or remove those first");
                    }
                    return nodeId == now.self().nodeId()
                            ? resign(live.get(0), timeoutMs)
                            : change(now.voters(), remaining, timeoutMs);
                });
    }

    private static List<QuorumMember> replicating(List<QuorumMember> voters, List<VoterReplication> states) {
        return voters.stream().filter(voter -> isReplicating(voter, states)).toList();
    }

    private static boolean isReplicating(QuorumMember voter, List<VoterReplication> states) {
        return states.stream().anyMatch(state -> state.getNodeId() == voter.nodeId() && state.getReplicating());
    }

    /**
     * Hands over to a replicating voter and responds with {@code NOT_CONTROLLER}, so that the successor removes this node.
     * A Ratis leader that removes itself blocks all callers for an election timeout, and deadlocks if it is sending a
     * snapshot.
     */
    private CompletionStage<CommandAnswer> resign(QuorumMember successor, long timeoutMs) {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        return transfer(successor.nodeId(), Math.min(timeoutMs, RESIGN_MS))
                .thenCompose(answer -> answer.isOk()
                        ? awaitController(successor, deadlineNanos)
                        : CompletableFuture.completedFuture(answer));
    }

    /** A new leader becomes the active controller only after it has applied the log. */
    private CompletionStage<CommandAnswer> awaitController(QuorumMember successor, long deadlineNanos) {
        return peers.describe(successor.address().grpc(), DESCRIBE_MS)
                .handle((state, failure) ->
                        failure == null && state.getController().getNodeId() < 0)
                .thenComposeAsync(
                        pending -> pending && System.nanoTime() - deadlineNanos < 0
                                ? awaitController(successor, deadlineNanos)
                                : notController("the leadership moved to node " + successor.nodeId() + "; retry there"),
                        CompletableFuture.delayedExecutor(POLL_MS, TimeUnit.MILLISECONDS));
    }

    CompletionStage<CommandAnswer> transfer(int nodeId, long timeoutMs) {
        QuorumMember target = view.get().voter(nodeId);
        return target == null
                ? refused("node " + nodeId + " is not among the voters")
                : division.transferLeadership(QuorumIdentity.peerId(target), timeoutMs)
                        .handle((reply, failure) -> answer(
                                "transferring leadership to voter " + nodeId,
                                failure != null ? failure : reply.isSuccess() ? null : reply.getException()));
    }

    private CompletionStage<CommandAnswer> change(List<QuorumMember> from, List<QuorumMember> to, long timeoutMs) {
        String what = "changing the voters from " + from + " to " + to;
        LOG.info("{}", what);
        return division.setVoters(from, to)
                .orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
                .handle((reply, failure) -> failure != null ? failure : reply.isSuccess() ? null : reply.getException())
                .thenApply(failure -> answer(what, failure));
    }

    private CommandAnswer answer(String what, @Nullable Throwable failure) {
        if (failure == null) {
            LOG.info("{}: done", what);
            return CommandAnswer.ok(view.get().appliedIndex());
        }
        LOG.info("{}: {}", what, rootMessage(failure));
        return failed(ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE, rootMessage(failure));
    }

    private static CompletionStage<CommandAnswer> refused(String message) {
        return CompletableFuture.completedFuture(failed(ErrorCode.ERROR_CODE_INVALID_REQUEST, message));
    }

    private static CompletionStage<CommandAnswer> notController(String message) {
        return CompletableFuture.completedFuture(failed(ErrorCode.ERROR_CODE_NOT_CONTROLLER, message));
    }

    private static CommandAnswer failed(ErrorCode error, String message) {
        return CommandAnswer.failed(error, message, -1);
    }

    private static String rootMessage(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null && root.getCause() != root) {
            root = root.getCause();
        }
        return root.toString().lines().findFirst().orElse("");
    }

    @Override
    public void close() {
        peers.close();
    }
}
