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
                .thenApply(states ->
                        states.stream().anyMatch(state -> state.getNodeId() == voter.nodeId() && state.getReplicating())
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
        if (nodeId == now.self().nodeId()) {
            return resign(nodeId, timeoutMs);
        }
        return change(
                now.voters(),
                now.voters().stream().filter(voter -> voter.nodeId() != nodeId).toList(),
                timeoutMs);
    }

    /**
     * Hands over to a replicating voter and responds with {@code NOT_CONTROLLER}, so that the successor removes this node.
     * A Ratis leader that removes itself blocks all callers for an election timeout, and deadlocks if it is sending a
     * snapshot.
     */
    private CompletionStage<CommandAnswer> resign(int selfId, long timeoutMs) {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        return replication.run().thenCompose(states -> {
            QuorumMember successor = states.stream()
                    .filter(state -> state.getReplicating() && state.getNodeId() != selfId)
                    .findFirst()
                    .map(state -> view.get().voter(state.getNodeId()))
                    .orElse(null);
            if (successor == null) {
                return CompletableFuture.completedFuture(failed(
                        ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE,
                        "node " + selfId
                                + " leads the quorum and no other voter can take over; start the other voters first"));
            }
            return transfer(successor.nodeId(), Math.min(timeoutMs, RESIGN_MS))
                    .thenCompose(answer -> answer.isOk()
                            ? awaitController(successor, deadlineNanos)
                            : CompletableFuture.completedFuture(answer));
        });
    }

    /** A new leader becomes the active controller only after it has applied the log. */
    private CompletionStage<CommandAnswer> awaitController(QuorumMember successor, long deadlineNanos) {
        return peers.describe(successor.address().grpc(), DESCRIBE_MS)
                .handle((state, failure) ->
                        failure == null && state.getController().getNodeId() < 0)
                .thenComposeAsync(
                        pending -> pending && System.nanoTime() - deadlineNanos < 0
                                ? awaitController(successor, deadlineNanos)
                                : CompletableFuture.completedFuture(failed(
                                        ErrorCode.ERROR_CODE_NOT_CONTROLLER,
                                        "the leadership moved to node " + successor.nodeId() + "; retry there")),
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
