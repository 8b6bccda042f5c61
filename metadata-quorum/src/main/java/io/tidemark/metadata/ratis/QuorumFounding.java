// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.remote.QuorumMember;
import io.tidemark.metadata.remote.QuorumMembers;
import io.tidemark.metadata.remote.QuorumPeers;
import io.tidemark.tls.NodeDialer;
import io.tidemark.v1.DescribeQuorumResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines the initial voters for a freshly formatted disk. Bootstrapping needs all configured voters: each must
 * report a fresh disk too, or a quorum that includes exactly this disk. If one reports a quorum without this disk, the
 * node joins without a vote and waits to be added. Nothing is bootstrapped while a voter is unreachable, since that
 * voter may know of an existing quorum.
 *
 * <p>So even a majority of voters that lost their disks cannot bootstrap an empty quorum beside the others' data.
 */
final class QuorumFounding implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumFounding.class);
    private static final long ANSWER_MS = 1000;
    private static final long PAUSE_MS = 30;
    private static final long TELL_MS = 5000;

    private final QuorumMember self;
    private final String clusterId;
    private final List<VoterAddress> others;
    private final QuorumPeers peers;
    private volatile boolean closed;

    QuorumFounding(QuorumMember self, String clusterId, List<VoterAddress> voters, NodeDialer dialer) {
        this.self = self;
        this.clusterId = clusterId;
        this.others =
                voters.stream().filter(voter -> voter.nodeId() != self.nodeId()).toList();
        this.peers = new QuorumPeers("quorum-founding-" + self.nodeId(), dialer);
    }

    /**
     * Polls until the origin is decided. It has no members if this node joins an existing quorum. Null if closed first.
     */
    @Nullable
    QuorumOrigin await() {
        long toldNanos = System.nanoTime();
        while (!closed) {
            Map<Integer, DescribeQuorumResponse> answers = ask();
            long generation = answers.values().stream()
                    .filter(answer -> answer.getClusterId().equals(clusterId))
                    .mapToLong(DescribeQuorumResponse::getGeneration)
                    .max()
                    .orElse(0);
            answers.values().removeIf(answer -> answer.getGeneration() < generation);
            List<QuorumMember> decided = decide(self, clusterId, others, answers);
            if (decided != null) {
                return new QuorumOrigin(generation, decided);
            }
            if (System.nanoTime() - toldNanos > TimeUnit.MILLISECONDS.toNanos(TELL_MS)) {
                toldNanos = System.nanoTime();
                LOG.info(
                        "Bootstrapping the quorum needs all configured voters; waiting for {}",
                        others.stream()
                                .filter(voter -> !answers.containsKey(voter.nodeId()))
                                .toList());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MS));
        }
        return null;
    }

    /** Returns the initial voters; empty to join an existing quorum; null if the responses do not decide it yet. */
    static @Nullable List<QuorumMember> decide(
            QuorumMember self,
            String clusterId,
            List<VoterAddress> others,
            Map<Integer, DescribeQuorumResponse> answers) {
        List<QuorumMember> fresh = new ArrayList<>();
        fresh.add(self);
        boolean stranger = false;
        for (VoterAddress other : others) {
            DescribeQuorumResponse answer = answers.get(other.nodeId());
            if (answer == null || !answer.getClusterId().equals(clusterId) || answer.getNodeId() != other.nodeId()) {
                continue;
            }
            if (!answer.getFounded()) {
                fresh.add(new QuorumMember(
                        other, QuorumMembers.read(answer.getSelf()).directoryId()));
                continue;
            }
            List<QuorumMember> voters = QuorumMembers.readAll(answer);
            if (voters.stream().anyMatch(self::isSameVoter)) {
                return voters;
            }
            // A node that is itself waiting to be added does not know the voters.
            stranger |= !voters.isEmpty();
        }
        if (stranger) {
            return List.of();
        }
        return fresh.size() == others.size() + 1 ? fresh : null;
    }

    private Map<Integer, DescribeQuorumResponse> ask() {
        Map<Integer, CompletableFuture<DescribeQuorumResponse>> asked = new TreeMap<>();
        for (VoterAddress other : others) {
            asked.put(other.nodeId(), peers.describe(other.grpc(), ANSWER_MS));
        }
        Map<Integer, DescribeQuorumResponse> answers = new TreeMap<>();
        asked.forEach((nodeId, answer) -> {
            try {
                answers.put(nodeId, answer.get(ANSWER_MS + PAUSE_MS, TimeUnit.MILLISECONDS));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException | TimeoutException e) {
                LOG.debug("Failed to get the quorum state from voter {}", nodeId, e);
            }
        });
        return answers;
    }

    @Override
    public void close() {
        closed = true;
        peers.close();
    }
}
