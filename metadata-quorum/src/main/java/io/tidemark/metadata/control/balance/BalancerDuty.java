// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control.balance;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Sites;
import io.tidemark.v1.BalancerMode;
import io.tidemark.v1.BalancerMoveRecord;
import io.tidemark.v1.BalancerSettings;
import io.tidemark.v1.BalancerStatusRecord;
import io.tidemark.v1.BalancerStep;
import io.tidemark.v1.DiskReport;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The active controller's duty to repair, empty and fill brokers. Like {@code ControllerDuties}, it is used for one term, on one
 * thread, and only names commands to submit. Everything that a successor needs is in the image. Times are milliseconds of one
 * monotonic clock.
 */
public final class BalancerDuty {
    /** The defaults of the node settings. */
    public static final BalancerSettings DEFAULTS = BalancerSettings.newBuilder()
            .setMode(BalancerMode.BALANCER_MODE_OFF)
            .setLostAfterMs(15 * 60_000)
            .setThrottleBytesPerS(50_000_000)
            .setDiskMaxPercent(80)
            .build();

    private static final long PAUSE_MS = 250;
    /** A larger cluster is planned less often, since a pass delays heartbeats. */
    private static final int PARTITIONS_PER_MS = 10;
    /** Brokers report their disks to a new controller within this time. */
    private static final long REPORTS_MS = 3_000;

    private final BalancerSettings defaults;
    private final LostBrokers lost;
    private final Map<Integer, DiskReport> reports = new TreeMap<>();
    private final long sinceMs;
    private long nextMs;
    private int passes;

    /** @param defaults this node's settings, which the image may override */
    public BalancerDuty(BalancerSettings defaults, ClusterImage image, long nowMs) {
        this.defaults = defaults;
        this.lost = new LostBrokers(image);
        this.sinceMs = nowMs;
        this.nextMs = nowMs;
    }

    /** Keeps a broker's latest report, unless its epoch is stale. */
    public ErrorCode onDiskReport(ClusterImage image, DiskReport report) {
        BrokerImage broker = image.brokers().get(report.getBrokerId());
        if (broker == null || broker.brokerEpoch() != report.getBrokerEpoch()) {
            return ErrorCode.ERROR_CODE_STALE_BROKER_EPOCH;
        }
        reports.put(report.getBrokerId(), report);
        return ErrorCode.ERROR_CODE_UNSPECIFIED;
    }

    /** The step to submit now, if any. Call after each change of the image, and about once a second. */
    public Optional<ClusterCommand> due(ClusterImage image, long nowMs) {
        lost.observe(image, nowMs);
        if (nowMs - nextMs < 0 || image.featureLevel() < FeatureLevel.OLDEST_SERVED) {
            return Optional.empty();
        }
        nextMs = nowMs + PAUSE_MS;
        BalancerSettings settings = BalancerCommands.settings(image, defaults);
        if (isUnused(image, settings)) {
            return Optional.empty();
        }
        reports.values().removeIf(report -> !isCurrent(image, report));
        if (nowMs - sinceMs < REPORTS_MS && BalancerCommands.isActive(image) && !hasAllReports(image)) {
            return Optional.empty();
        }
        Plan plan = new Plan(image, settings, reports.values());
        nextMs += plan.partitions().size() / PARTITIONS_PER_MS;
        Set<Integer> lostIds = lost.find(plan, nowMs);
        boolean isEmptying = new Emptying(plan, lostIds).plan();
        if (!Adopting.plan(plan) && !isEmptying && settings.getMode() == BalancerMode.BALANCER_MODE_BALANCE) {
            new Spreading(plan, passes++).plan();
        }
        return step(image, plan);
    }

    private static boolean isUnused(ClusterImage image, BalancerSettings settings) {
        return settings.getMode() == BalancerMode.BALANCER_MODE_OFF
                && !BalancerCommands.isActive(image)
                && BalancerCommands.status(image).getWaitsCount() == 0
                && image.rows(BalancerCommands.MOVES).isEmpty();
    }

    private static boolean isCurrent(ClusterImage image, DiskReport report) {
        BrokerImage broker = image.brokers().get(report.getBrokerId());
        return broker != null && broker.brokerEpoch() == report.getBrokerEpoch();
    }

    private boolean hasAllReports(ClusterImage image) {
        return image.brokers().values().stream()
                .allMatch(broker -> !broker.isEligible() || reports.containsKey(broker.brokerId()));
    }

    private Optional<ClusterCommand> step(ClusterImage image, Plan plan) {
        BalancerStatusRecord stored = BalancerCommands.status(image);
        BalancerStatusRecord.Builder status = BalancerStatusRecord.newBuilder()
                .setStep(stored.getStep())
                .setDefaults(defaults)
                .addAllWaits(plan.waits())
                .addAllLostBrokerEpochs(lost.epochs());
        List<BalancerMoveRecord> moves = plan.finish();
        boolean hasEndedMoves = BalancerCommands.running(image).size()
                < image.rows(BalancerCommands.MOVES).size();
        if (moves.isEmpty()
                && !hasEndedMoves
                && Sites.adopted(image).isEmpty()
                && status.build().equals(stored)) {
            return Optional.empty();
        }
        return Optional.of(new BalancerCommands.Step(BalancerStep.newBuilder()
                .setStatus(status.setStep(stored.getStep() + 1))
                .addAllMoves(moves)
                .build()));
    }
}
