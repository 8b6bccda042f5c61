// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.control.ControllerDuties;
import io.tidemark.metadata.control.ControllerHandover;
import io.tidemark.metadata.control.HealthGrade;
import io.tidemark.metadata.control.SiteHandover;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.remote.QuorumMember;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the decisions of {@link ControllerHandover} and {@link SiteHandover}. Used on the controller thread, except for
 * {@link #enable} and {@link #declines}.
 */
final class Handovers {
    private static final Logger LOG = LoggerFactory.getLogger(Handovers.class);

    /** Ratis rejects commands until the successor has the whole log. */
    private static final int LAG_MAX_ENTRIES = 100;

    private final int nodeId;
    private final VoterDiscovery discovery;
    private final SiteHandover sites;
    private final long transferMs;
    private final QuorumDivision division;
    private final ControllerHandover policy;
    private volatile @Nullable Supplier<HealthGrade> storage;
    private volatile long declinesUntilMs = Long.MIN_VALUE;
    private long resumeAtMs = Long.MIN_VALUE;
    private long activeSinceNanos;

    Handovers(QuorumNodeConfig config, QuorumDivision division, VoterDiscovery discovery) {
        this.nodeId = config.directory().nodeId();
        this.transferMs = config.electionTimeoutMaxMs();
        this.division = division;
        this.discovery = discovery;
        this.sites = new SiteHandover(nodeId, config.sessionTimeoutMs());
        this.policy = new ControllerHandover(nodeId, config.sessionTimeoutMs());
    }

    void enable(Supplier<HealthGrade> storageGrade) {
        storage = storageGrade;
    }

    void onActive(long nowMs) {
        resumeAtMs = Long.MIN_VALUE;
        activeSinceNanos = System.nanoTime();
        policy.onActive(nowMs);
        sites.onActive(nowMs);
    }

    /** Whether this node should not be chosen as a successor, because it has or recently had a gray failure. */
    boolean declines(long nowMs) {
        Supplier<HealthGrade> grade = storage;
        return nowMs < declinesUntilMs || (grade != null && grade.get() != HealthGrade.OK);
    }

    void onHeartbeat(int brokerId, long nowMs) {
        policy.onHeartbeat(brokerId, nowMs);
    }

    /** Starts a handover if one is due. While this returns true, the controller must not fence anybody. */
    boolean isHandingOver(ClusterImage image, ControllerDuties duties, long nowMs) {
        Supplier<HealthGrade> grade = storage;
        String reason = grade == null ? null : policy.due(image, duties, grade.get(), nowMs);
        if (reason != null && division.voters().size() > 1) {
            resumeAtMs = nowMs + 2 * transferMs;
            declinesUntilMs = policy.backoffEndMs();
            long term = division.term();
            start(() -> transfer(term, reason));
        }
        if (nowMs < resumeAtMs) {
            return true;
        }
        OptionalInt arbiter = sites.arbiter(image, duties.timedOutBrokers(image, nowMs), this::readyVoters, nowMs);
        if (arbiter.isPresent()) {
            resumeAtMs = nowMs + 2 * transferMs;
            start(() -> transferTo(arbiter.getAsInt(), "may still reach the brokers of the better site"));
            return true;
        }
        sites.successor(image, this::readyVoters, nowMs)
                .ifPresent(voter -> start(() -> transferTo(voter, "is in a better site")));
        return false;
    }

    private Set<Integer> readyVoters() {
        return VoterLag.of(division).stream()
                .filter(lag -> lag.entries() >= 0 && lag.entries() <= LAG_MAX_ENTRIES && lag.silenceMs() < transferMs)
                .map(VoterLag::nodeId)
                .filter(voter -> discovery.acceptsLeadership(voter, activeSinceNanos))
                .collect(Collectors.toSet());
    }

    /** Uses a new thread, because Ratis takes a lock that a hung disk may hold. */
    private void start(Runnable transfer) {
        Thread thread = new Thread(transfer, "controller-handover-" + nodeId);
        thread.setDaemon(true);
        thread.start();
    }

    /** This node is healthy, so it keeps the leadership if the successor does not take it. */
    private void transferTo(int successor, String reason) {
        LOG.info(
                "Node {} is handing over the leadership of the quorum to node {}, which {}", nodeId, successor, reason);
        for (QuorumMember voter : division.voters()) {
            if (voter.nodeId() == successor) {
                var unused = division.transferLeadership(QuorumIdentity.peerId(voter), transferMs)
                        .handle((reply, failure) -> failure != null ? failure : reply.getException())
                        .thenAccept(cause -> {
                            if (cause != null) {
                                LOG.warn("Failed to hand over to node {}: {}", successor, cause.toString());
                            }
                        });
            }
        }
    }

    private void transfer(long term, String reason) {
        LOG.warn("Node {} is handing over the leadership of the quorum: {}", nodeId, reason);
        division.transferLeadership(transferMs);
        if (division.isLeaderReady() && division.term() == term) {
            division.stepDown();
        }
    }
}
