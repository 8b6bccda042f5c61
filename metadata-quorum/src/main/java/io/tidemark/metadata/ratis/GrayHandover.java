// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.control.ControllerDuties;
import io.tidemark.metadata.control.ControllerHandover;
import io.tidemark.metadata.control.HealthGrade;
import io.tidemark.metadata.image.ClusterImage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the decisions of {@link ControllerHandover}. Used on the controller thread, except for {@link #enable}.
 */
final class GrayHandover {
    private static final Logger LOG = LoggerFactory.getLogger(GrayHandover.class);

    private final int nodeId;
    private final long transferMs;
    private final QuorumDivision division;
    private final ControllerHandover policy;
    private volatile @Nullable Supplier<HealthGrade> storage;
    private long resumeAtMs = Long.MIN_VALUE;

    GrayHandover(QuorumNodeConfig config, QuorumDivision division) {
        this.nodeId = config.directory().nodeId();
        this.transferMs = config.electionTimeoutMaxMs();
        this.division = division;
        this.policy = new ControllerHandover(nodeId, config.sessionTimeoutMs());
    }

    void enable(Supplier<HealthGrade> storageGrade) {
        storage = storageGrade;
    }

    void onActive(long nowMs) {
        resumeAtMs = Long.MIN_VALUE;
        policy.onActive(nowMs);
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
            long term = division.term();
            Thread thread = new Thread(() -> transfer(term, reason), "controller-handover-" + nodeId);
            thread.setDaemon(true);
            thread.start();
        }
        return nowMs < resumeAtMs;
    }

    /** Runs on its own thread, because Ratis takes a lock that a hung disk may hold. */
    private void transfer(long term, String reason) {
        LOG.warn("Node {} is handing over the leadership of the quorum: {}", nodeId, reason);
        division.transferLeadership(transferMs);
        if (division.isLeaderReady() && division.term() == term) {
            division.stepDown();
        }
    }
}
