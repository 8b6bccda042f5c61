// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.disk.Descriptors;
import io.tidemark.metadata.control.LeaseGrant;
import io.tidemark.metadata.remote.QuorumMember;
import io.tidemark.v1.CommandRecord;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wraps this node's Ratis division, its membership in the Raft group. There is none until bootstrap. Thread-safe. */
final class QuorumDivision {
    private final LogRoom room =
            new LogRoom(Descriptors::areAvailable, LogSizes.ofProcess().segmentBytes());
    private static final Logger LOG = LoggerFactory.getLogger(QuorumDivision.class);

    private static final long STEP_DOWN_MS = 1000;
    private static final long SILENCE_MS = 3000;
    private static final long CLOSE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();
    private volatile @Nullable RaftServer attached;
    private volatile RaftGroupId groupId = RaftGroupId.emptyGroupId();

    /** Uses this server and group from now on. */
    void attach(RaftServer server, RaftGroupId group) {
        groupId = group;
        attached = server;
    }

    /** Sends Raft traffic for this voter to its given address. May block. */
    void route(QuorumMember voter) {
        RaftServer server = attached;
        if (server != null) {
            PeerConnections.route(server, QuorumIdentity.peer(voter));
        }
    }

    /** Replaces the connections to a voter. */
    void reconnect(int nodeId) {
        try {
            for (RaftPeer peer : division().getGroup().getPeers()) {
                if (QuorumIdentity.nodeId(peer.getId()) == nodeId) {
                    PeerConnections.reconnect(server(), peer.getId());
                }
            }
        } catch (IOException | IllegalStateException e) {
            LOG.debug("Failed to reconnect to voter {}", nodeId, e);
        }
    }

    /** Whether this node should be hearing from a voter and is not: as its leader, or because it knows no leader. */
    boolean isSilent(int nodeId) {
        return leader() == null
                || followers().stream()
                        .anyMatch(follower -> follower.getLastRpcElapsedTimeMs() > SILENCE_MS
                                && QuorumIdentity.nodeId(RaftPeerId.valueOf(
                                                follower.getId().getId()))
                                        == nodeId);
    }

    /** The last log index that each voter has on disk, as far as this leader knows. */
    Map<RaftPeerId, Long> storedIndices() {
        Map<RaftPeerId, Long> stored = new HashMap<>();
        try {
            DivisionInfo info = division().getInfo();
            stored.put(server().getId(), log().getFlushIndex());
            // Ratis builds both lists from its log appenders, in the same order.
            List<ServerRpcProto> followers =
                    info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
            List<Long> indices = matchIndices(info);
            for (int i = 0; i < followers.size() && followers.size() == indices.size(); i++) {
                stored.put(RaftPeerId.valueOf(followers.get(i).getId().getId()), indices.get(i));
            }
        } catch (IOException | IllegalStateException e) {
            LOG.trace("The Raft division is not available", e);
        }
        return stored;
    }

    /** Empty unless this node leads. */
    List<ServerRpcProto> followers() {
        DivisionInfo info = info();
        return info == null
                ? List.of()
                : info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
    }

    private RaftServer server() throws IOException {
        RaftServer server = attached;
        if (server == null) {
            throw new IOException("the quorum is not bootstrapped yet");
        }
        return server;
    }

    RaftServer.Division division() throws IOException {
        return server().getDivision(groupId);
    }

    RaftLog log() throws IOException {
        return division().getRaftLog();
    }

    /** Whether this node leads, has applied all earlier terms, and is not shutting down. */
    boolean isLeaderReady() {
        DivisionInfo info = info();
        return info != null
                && info.isLeader()
                && info.isLeaderReady()
                && info.getLifeCycleState() == LifeCycle.State.RUNNING;
    }

    /** Whether the division takes part in the quorum. */
    boolean isRunning() {
        DivisionInfo info = info();
        return info != null && info.getLifeCycleState() == LifeCycle.State.RUNNING;
    }

    /** Whether the division is permanently closed and has released its files. */
    boolean isClosed() {
        DivisionInfo info = info();
        return info != null && info.getLifeCycleState() == LifeCycle.State.CLOSED;
    }

    /** Current term; -1 while the division starts. */
    long term() {
        DivisionInfo info = info();
        return info == null ? -1 : info.getCurrentTerm();
    }

    /** Index of the last entry that was applied; -1 for none. */
    long appliedIndex() {
        try {
            return division().getInfo().getLastAppliedIndex();
        } catch (IOException | IllegalStateException e) {
            LOG.trace("The Raft division is not available", e);
            return -1;
        }
    }

    /** Whether a follower lacks entries that this leader has; false when this node does not lead. */
    boolean hasLaggingFollower() {
        DivisionInfo info = info();
        TermIndex last = lastEntry();
        if (info == null || last == null) {
            return false;
        }
        return matchIndices(info).stream().anyMatch(matchIndex -> matchIndex < last.getIndex());
    }

    /** The followers' match indices. Ratis returns null while a node gains or loses the leadership. */
    private static List<Long> matchIndices(DivisionInfo info) {
        long @Nullable [] known = info.getFollowerMatchIndices();
        return known == null ? List.of() : Arrays.stream(known).boxed().toList();
    }

    /**
     * Time since a majority of the voters answered this leader; {@code Long.MAX_VALUE} when this node does not lead.
     */
    long majoritySilenceMs() {
        DivisionInfo info = info();
        return info == null ? Long.MAX_VALUE : majoritySilenceMs(info::getRoleInfoProto);
    }

    static long majoritySilenceMs(Supplier<RoleInfoProto> currentRole) {
        RoleInfoProto role;
        try {
            role = currentRole.get();
        } catch (IllegalStateException deposed) {
            // Ratis adopts a newer term before it drops its leader state, and asserts here that the two terms agree.
            LOG.debug("The quorum leader is stepping down", deposed);
            return Long.MAX_VALUE;
        }
        if (!role.hasLeaderInfo()) {
            return Long.MAX_VALUE;
        }
        return LeaseGrant.majoritySilenceMs(role.getLeaderInfo().getFollowerInfoList().stream()
                .mapToLong(ServerRpcProto::getLastRpcElapsedTimeMs)
                .toArray());
    }

    /** The leader as far as known. */
    @Nullable
    RaftPeerId leader() {
        DivisionInfo info = info();
        return info == null ? null : info.getLeaderId();
    }

    /** A call id that no other request of this node has. */
    long nextCallId() {
        return callIds.incrementAndGet();
    }

    /** Submits an entry without retries, so that a lost leadership is reported at once. */
    CompletableFuture<RaftClientReply> submit(byte[] entry, long callId) throws IOException {
        RaftServer server = server();
        return server.submitClientRequestAsync(RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(server.getId())
                .setGroupId(groupId)
                .setCallId(callId)
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)))
                .setType(RaftClientRequest.writeRequestType())
                .build());
    }

    /** The last entry of this node's log; null when it has none. */
    @Nullable
    TermIndex lastEntry() {
        try {
            return log().getLastEntryTermIndex();
        } catch (IOException | IllegalStateException e) {
            LOG.trace("The Raft division is not available", e);
            return null;
        }
    }

    /** When the last command of this node's log was proposed, by the wall clock; 0 if the log has none. May read the disk. */
    long lastCommandMs() {
        try {
            RaftLog log = log();
            for (long index = log.getNextIndex() - 1; index >= Math.max(0, log.getStartIndex()); index--) {
                LogEntryProto entry = log.get(index);
                if (entry != null && entry.hasStateMachineLogEntry()) {
                    return CommandRecord.parseFrom(
                                    entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer())
                            .getTimeMs();
                }
            }
        } catch (IOException | IllegalStateException e) {
            LOG.warn("Failed to read the end of the metadata log", e);
        }
        return 0;
    }

    /**
     * The last entry of another voter's log; null if it has none or does not respond. Sends a pre-vote request for term
     * 0 and an empty log. The voter must reject it, which reveals its last entry and changes nothing.
     */
    @Nullable
    TermIndex lastEntryOf(int nodeId) {
        try {
            for (RaftPeer peer : division().getGroup().getPeers()) {
                if (QuorumIdentity.nodeId(peer.getId()) == nodeId) {
                    RaftServer server = server();
                    RequestVoteReplyProto reply = server.getServerRpc()
                            .requestVote(RequestVoteRequestProto.newBuilder()
                                    .setServerRequest(rpcRequest(server.getId(), peer.getId()))
                                    .setCandidateTerm(0)
                                    .setCandidateLastEntry(TermIndexProto.getDefaultInstance())
                                    .setPreVote(true)
                                    .build());
                    return TermIndex.valueOf(reply.getLastEntry());
                }
            }
        } catch (IOException | RuntimeException e) {
            // Ratis' transport throws its own runtime exceptions too.
            LOG.debug("Voter {} did not respond", nodeId, e);
        }
        return null;
    }

    private RaftRpcRequestProto.Builder rpcRequest(RaftPeerId from, RaftPeerId to) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(from.toByteString())
                .setReplyId(to.toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(groupId))
                .setCallId(callIds.incrementAndGet());
    }

    /**
     * Starts an election at once, as if the given leader had asked this follower to take over. Ratis refuses when
     * another leader or a newer term is known. Raft stays safe whatever the reason was: the others vote by their logs.
     *
     * @return whether the election was started
     */
    boolean startElection(RaftPeerId goneLeader) {
        try {
            TermIndex last = log().getLastEntryTermIndex();
            if (last == null) {
                return false;
            }
            RaftServer server = server();
            return server.startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                            .setServerRequest(rpcRequest(goneLeader, server.getId()))
                            .setLeaderLastEntry(last.toProto())
                            .build())
                    .getServerReply()
                    .getSuccess();
        } catch (IOException | IllegalStateException e) {
            LOG.debug("an early election could not be started", e);
            return false;
        }
    }

    /**
     * Transfers the leadership, if this node has it, to the most up-to-date follower. Waits up to 500 ms beyond the
     * timeout.
     */
    void transferLeadership(long timeoutMs) {
        try {
            if (!isLeaderReady()) {
                return;
            }
            RaftServer server = server();
            RaftPeerId furthest = division().getCommitInfos().stream()
                    .filter(info ->
                            !RaftPeerId.valueOf(info.getServer().getId()).equals(server.getId()))
                    .max(Comparator.comparingLong(CommitInfoProto::getCommitIndex))
                    .map(info -> RaftPeerId.valueOf(info.getServer().getId()))
                    .orElse(null);
            if (furthest == null) {
                return;
            }
            transferLeadership(furthest, timeoutMs).get(timeoutMs + 500, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            LOG.info("Failed to transfer quorum leadership before stopping: {}", e.toString());
        }
    }

    /** This leader's replication progress; null if this node does not lead. */
    @Nullable
    LeadProgress leadProgress() {
        try {
            DivisionInfo info = division().getInfo();
            return info.isLeader() && info.getLifeCycleState() == LifeCycle.State.RUNNING
                    ? new LeadProgress(info.getCurrentTerm(), log().getLastCommittedIndex(), matchIndices(info))
                    : null;
        } catch (IOException | IllegalStateException e) {
            LOG.trace("The Raft division is not available", e);
            return null;
        }
    }

    /** Steps down without naming a successor. Does not wait. */
    void stepDown() {
        try {
            RaftServer server = server();
            var unused = server.transferLeadershipAsync(new TransferLeadershipRequest(
                            clientId, server.getId(), groupId, callIds.incrementAndGet(), null, STEP_DOWN_MS))
                    .whenComplete((reply, failure) -> LOG.debug("stepping down: {}", reply, failure));
        } catch (IOException | RuntimeException e) {
            LOG.info("Failed to step down as quorum leader: {}", e.toString());
        }
    }

    /** Hands the leadership to a voter. */
    CompletableFuture<RaftClientReply> transferLeadership(RaftPeerId to, long timeoutMs) {
        try {
            RaftServer server = server();
            return server.transferLeadershipAsync(new TransferLeadershipRequest(
                    clientId, server.getId(), groupId, callIds.incrementAndGet(), to, timeoutMs));
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Replaces the voters; fails unless {@code from} is the current set. */
    CompletableFuture<RaftClientReply> setVoters(List<QuorumMember> from, List<QuorumMember> to) {
        try {
            RaftServer server = server();
            SetConfigurationRequest.Arguments change = SetConfigurationRequest.Arguments.newBuilder()
                    .setServersInCurrentConf(
                            from.stream().map(QuorumIdentity::peer).toList())
                    .setServersInNewConf(to.stream().map(QuorumIdentity::peer).toList())
                    .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                    .build();
            return server.setConfigurationAsync(
                    new SetConfigurationRequest(clientId, server.getId(), groupId, callIds.incrementAndGet(), change));
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The voters as of now; empty while they are not known. */
    List<QuorumMember> voters() {
        try {
            return division().getRaftConf().getCurrentPeers().stream()
                    .map(QuorumIdentity::member)
                    .toList();
        } catch (IOException | IllegalStateException e) {
            LOG.trace("The Raft division is not available", e);
            return List.of();
        }
    }

    /** See {@link PastConfigurations#drop}. */
    void dropPastConfigurations(long snapshotIndex) {
        try {
            PastConfigurations.drop(division(), snapshotIndex);
        } catch (IOException | IllegalStateException e) {
            LOG.trace("The Raft division is not available", e);
        }
    }

    /** Keeps a close that has begun from deadlocking. Call it before the log closes. */
    void watchClose() {
        try {
            CloseDeadlockBreaker.watch(division());
            CacheEviction.of(log()).close();
        } catch (IOException | IllegalStateException e) {
            LOG.trace("The Raft division is not available", e);
        }
    }

    /** Returns once the division has released its files, or when the thread is interrupted. */
    void close() throws IOException {
        RaftServer server = attached;
        if (server != null) {
            server.close();
            awaitReleased();
        }
    }

    /** Ratis waits neither for a division that is closing itself, as that of a removed voter does, nor for an election. */
    private void awaitReleased() {
        try {
            RaftServer.Division division = division();
            while (division.getInfo().getLifeCycleState() == LifeCycle.State.CLOSING) {
                if (Thread.currentThread().isInterrupted()) {
                    return;
                }
                LockSupport.parkNanos(CLOSE_POLL_NANOS);
            }
            // An election stores its vote under this monitor.
            synchronized (division) {
                LOG.trace("The Raft division has released its files");
            }
        } catch (IOException | IllegalStateException e) {
            LOG.trace("The Raft division is not available", e);
        }
    }

    private @Nullable DivisionInfo info() {
        try {
            return division().getInfo();
        } catch (IOException | IllegalStateException e) {
            LOG.trace("The Raft division is not available", e);
            return null;
        }
    }

    LogRoom room() {
        return room;
    }
}
