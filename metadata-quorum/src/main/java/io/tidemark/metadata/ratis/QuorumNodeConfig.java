// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.control.ControllerDuties;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.remote.QuorumMember;
import io.tidemark.tls.NodeDialer;
import io.tidemark.tls.NodeTls;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a quorum node. Immutable; created by {@link #of} and changed by the {@code with} methods.
 *
 * @param directory the node's data directory
 * @param voters all voters, this node among them; the same list on every node
 * @param raftListen where to listen for other voters
 * @param electionTimeoutMinMs shortest time without a leader's message after which a voter starts an election
 * @param electionTimeoutMaxMs longest such time
 * @param sessionTimeoutMs length of a broker's lease
 * @param snapshotEveryEntries number of metadata log entries between snapshots
 * @param reserveBytes disk space reserved for when the disk fills up
 * @param fatalHandler notified when the node must stop
 * @param logComparisonWaitMs longest wait for eligible leader replicas to report their logs after unclean stops
 * @param tls secures connections to and from other voters; null for plaintext
 */
public record QuorumNodeConfig(
        FormattedDirectory directory,
        List<VoterAddress> voters,
        Endpoint raftListen,
        int electionTimeoutMinMs,
        int electionTimeoutMaxMs,
        int sessionTimeoutMs,
        int snapshotEveryEntries,
        long reserveBytes,
        FatalHandler fatalHandler,
        int logComparisonWaitMs,
        @Nullable NodeTls tls) {

    private static final long RESERVE_BYTES = 16L << 20;

    /** Checks that the parts fit together. */
    public QuorumNodeConfig {
        voters = List.copyOf(voters);
        if (new TreeSet<>(voters.stream().map(VoterAddress::nodeId).toList()).size() != voters.size()) {
            throw new IllegalArgumentException("a node id is listed twice among the quorum's voters");
        }
        if (electionTimeoutMinMs < 50 || electionTimeoutMaxMs < electionTimeoutMinMs * 3L / 2) {
            throw new IllegalArgumentException(
                    "the election timeout must be at least 50 ms, and its maximum at least 1.5 times its minimum");
        }
        if (sessionTimeoutMs < 100 || snapshotEveryEntries < 1 || reserveBytes < 0) {
            throw new IllegalArgumentException("the session timeout must be at least 100 ms, the snapshot interval 1");
        }
    }

    /** Without TLS. */
    public QuorumNodeConfig(
            FormattedDirectory directory,
            List<VoterAddress> voters,
            Endpoint raftListen,
            int electionTimeoutMinMs,
            int electionTimeoutMaxMs,
            int sessionTimeoutMs,
            int snapshotEveryEntries,
            long reserveBytes,
            FatalHandler fatalHandler,
            int logComparisonWaitMs) {
        this(
                directory,
                voters,
                raftListen,
                electionTimeoutMinMs,
                electionTimeoutMaxMs,
                sessionTimeoutMs,
                snapshotEveryEntries,
                reserveBytes,
                fatalHandler,
                logComparisonWaitMs,
                null);
    }

    /** With the default wait for log comparisons. */
    public QuorumNodeConfig(
            FormattedDirectory directory,
            List<VoterAddress> voters,
            Endpoint raftListen,
            int electionTimeoutMinMs,
            int electionTimeoutMaxMs,
            int sessionTimeoutMs,
            int snapshotEveryEntries,
            long reserveBytes,
            FatalHandler fatalHandler) {
        this(
                directory,
                voters,
                raftListen,
                electionTimeoutMinMs,
                electionTimeoutMaxMs,
                sessionTimeoutMs,
                snapshotEveryEntries,
                reserveBytes,
                fatalHandler,
                ControllerDuties.LOG_COMPARISON_WAIT_MS);
    }

    /**
     * The defaults for a node.
     *
     * @throws IllegalArgumentException when the directory's node is not among the voters
     */
    public static QuorumNodeConfig of(FormattedDirectory directory, List<VoterAddress> voters) {
        VoterAddress self = voters.stream()
                .filter(voter -> voter.nodeId() == directory.nodeId())
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "node " + directory.nodeId() + " is not among the quorum's voters " + voters));
        return new QuorumNodeConfig(
                directory, voters, self.raft(), 500, 1000, 1500, 20_000, RESERVE_BYTES, FatalHandler.haltProcess());
    }

    /** The same with another listening address for voters. */
    public QuorumNodeConfig withRaftListen(Endpoint listen) {
        return new QuorumNodeConfig(
                directory,
                voters,
                listen,
                electionTimeoutMinMs,
                electionTimeoutMaxMs,
                sessionTimeoutMs,
                snapshotEveryEntries,
                reserveBytes,
                fatalHandler,
                logComparisonWaitMs,
                tls);
    }

    /** The same with other election timeouts. */
    public QuorumNodeConfig withElectionTimeout(int minMs, int maxMs) {
        return new QuorumNodeConfig(
                directory,
                voters,
                raftListen,
                minMs,
                maxMs,
                sessionTimeoutMs,
                snapshotEveryEntries,
                reserveBytes,
                fatalHandler,
                logComparisonWaitMs,
                tls);
    }

    /** The same with another length of the brokers' leases. */
    public QuorumNodeConfig withSessionTimeout(int timeoutMs) {
        return new QuorumNodeConfig(
                directory,
                voters,
                raftListen,
                electionTimeoutMinMs,
                electionTimeoutMaxMs,
                timeoutMs,
                snapshotEveryEntries,
                reserveBytes,
                fatalHandler,
                logComparisonWaitMs,
                tls);
    }

    /** The same with another snapshot interval. */
    public QuorumNodeConfig withSnapshotEvery(int entries) {
        return new QuorumNodeConfig(
                directory,
                voters,
                raftListen,
                electionTimeoutMinMs,
                electionTimeoutMaxMs,
                sessionTimeoutMs,
                entries,
                reserveBytes,
                fatalHandler,
                logComparisonWaitMs,
                tls);
    }

    /** The same with another reserve of space. */
    public QuorumNodeConfig withReserve(long bytes) {
        return new QuorumNodeConfig(
                directory,
                voters,
                raftListen,
                electionTimeoutMinMs,
                electionTimeoutMaxMs,
                sessionTimeoutMs,
                snapshotEveryEntries,
                bytes,
                fatalHandler,
                logComparisonWaitMs,
                tls);
    }

    /** The same with another wait for log comparisons. */
    public QuorumNodeConfig withLogComparisonWait(int waitMs) {
        return new QuorumNodeConfig(
                directory,
                voters,
                raftListen,
                electionTimeoutMinMs,
                electionTimeoutMaxMs,
                sessionTimeoutMs,
                snapshotEveryEntries,
                reserveBytes,
                fatalHandler,
                waitMs,
                tls);
    }

    /** The same with another fatal handler. */
    public QuorumNodeConfig withFatalHandler(FatalHandler handler) {
        return new QuorumNodeConfig(
                directory,
                voters,
                raftListen,
                electionTimeoutMinMs,
                electionTimeoutMaxMs,
                sessionTimeoutMs,
                snapshotEveryEntries,
                reserveBytes,
                handler,
                logComparisonWaitMs,
                tls);
    }

    /** The same with TLS, or with plaintext for null. */
    public QuorumNodeConfig withTls(@Nullable NodeTls nodeTls) {
        return new QuorumNodeConfig(
                directory,
                voters,
                raftListen,
                electionTimeoutMinMs,
                electionTimeoutMaxMs,
                sessionTimeoutMs,
                snapshotEveryEntries,
                reserveBytes,
                fatalHandler,
                logComparisonWaitMs,
                nodeTls);
    }

    NodeDialer dialer() {
        return NodeDialer.orPlaintext(tls);
    }

    /** This node as a voter, at its configured address. */
    QuorumMember member() {
        return new QuorumMember(self(), directory.directoryId());
    }

    /** This node's own entry among the voters. */
    VoterAddress self() {
        return voters.stream()
                .filter(voter -> voter.nodeId() == directory.nodeId())
                .findFirst()
                .orElseThrow();
    }
}
