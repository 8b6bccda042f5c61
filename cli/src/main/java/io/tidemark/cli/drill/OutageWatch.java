// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.diagnostics.PartitionHealth;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Starts the outage and follows it from outside, until the broker is back in sync. */
record OutageWatch(Admin admin, Terminal terminal, DrillTarget target, CanaryLoad canary) {
    private static final long POLL_MS = 25;
    private static final long WARM_UP_MS = 30_000;

    /**
     * What was observed.
     *
     * @param fencedMs time from the start of the outage until the broker was fenced; null if it never was
     * @param clientsRecovered whether the canary worked again while the broker was still silent
     * @param endedEarly whether the broker returned before the planned end
     * @param fullIsrMs time from the end of the outage until the broker was in every ISR; null after a timeout
     */
    record Timeline(
            @Nullable Long fencedMs,
            boolean clientsRecovered,
            boolean endedEarly,
            @Nullable Long fullIsrMs) {}

    Timeline run(DrillClaim claim, long outageMs, long rejoinTimeoutMs) throws InterruptedException {
        warmUp();
        terminal.news("outage: " + target.label() + " is silent for " + outageMs + " ms");
        long startMs = MonotonicClock.nowMs();
        long plannedEndMs = startMs + outageMs;
        claim.startOutage();
        Long fencedMs = null;
        boolean recovered = false;
        boolean endedEarly = false;
        if (await(plannedEndMs, this::isFenced)) {
            fencedMs = MonotonicClock.nowMs() - startMs;
            terminal.news("detected: the controller fenced it after " + fencedMs + " ms");
            int sent = canary.sent();
            recovered = await(plannedEndMs, () -> canary.flowsSince(sent));
            endedEarly = await(plannedEndMs, () -> !isFenced()) && MonotonicClock.nowMs() < plannedEndMs;
        }
        long endMs = Math.min(plannedEndMs, MonotonicClock.nowMs());
        terminal.news("rejoin: waiting for " + target.label() + " to catch up");
        boolean rejoined = awaitRejoin(rejoinTimeoutMs);
        return new Timeline(fencedMs, recovered, endedEarly, rejoined ? MonotonicClock.nowMs() - endMs : null);
    }

    /** As {@link #run}, with a real stop. The broker stays down for {@code outageMs} after the stop command has ended. */
    Timeline runStop(StopCommands commands, long outageMs, long rejoinTimeoutMs) throws InterruptedException {
        warmUp();
        StopCommands.requireStoppable(admin, target);
        terminal.news("outage: stopping broker " + target.id() + " for " + outageMs + " ms");
        long startMs = MonotonicClock.nowMs();
        Long fencedMs = null;
        boolean recovered = false;
        long stopDeadlineMs = startMs + StopCommands.TIMEOUT.toMillis();
        Process stopping = commands.stop(target);
        try {
            await(stopDeadlineMs, () -> !stopping.isAlive() || isGone());
            boolean failed = !stopping.isAlive() && stopping.exitValue() != 0;
            if (!failed && await(MonotonicClock.nowMs() + outageMs, this::isGone)) {
                fencedMs = MonotonicClock.nowMs() - startMs;
                terminal.news("detected: the controller fenced it after " + fencedMs + " ms");
                int sent = canary.sent();
                await(stopDeadlineMs, () -> !stopping.isAlive());
                long plannedEndMs = MonotonicClock.nowMs() + outageMs;
                recovered = await(plannedEndMs, () -> canary.flowsSince(sent));
                await(plannedEndMs, () -> !isFenced() || !isSafe());
            }
        } finally {
            terminal.news("rejoin: starting broker " + target.id());
            commands.start(stopping, target);
        }
        long endMs = MonotonicClock.nowMs();
        return new Timeline(
                fencedMs, recovered, false, awaitRejoin(rejoinTimeoutMs) ? MonotonicClock.nowMs() - endMs : null);
    }

    private boolean awaitRejoin(long timeoutMs) throws InterruptedException {
        return await(
                MonotonicClock.nowMs() + timeoutMs,
                () -> unfenced() == target.brokers().size() && target.isInSync(admin.describeTopics(List.of())));
    }

    /** A supervisor may restart the broker between two checks. */
    private boolean isGone() {
        return isFenced() || hasRestarted();
    }

    /** Whether the broker has registered again since the drill chose it. */
    boolean hasRestarted() {
        return admin.describeCluster().getBrokersList().stream()
                .anyMatch(broker -> broker.getBrokerId() == target.id()
                        && broker.getBrokerEpoch() != target.broker().getBrokerEpoch());
    }

    /** Another failure ends the stop early, as it ends a silence. */
    private boolean isSafe() {
        return admin.describeTopics(List.of()).stream()
                .flatMap(topic -> topic.getPartitionsList().stream())
                .allMatch(partition -> !partition.getReplicasList().contains(target.id())
                        || !new PartitionHealth(partition).isUnderMinIsr());
    }

    private void warmUp() throws InterruptedException {
        await(
                MonotonicClock.nowMs() + WARM_UP_MS,
                () -> canary.flowsSince(0) || canary.result().errors() > 0);
        String error = canary.result().firstError();
        if (error != null || !canary.flowsSince(0)) {
            throw CommandException.failed("no outage was started, because the canary cannot write and read: "
                    + (error == null ? "timed out; check that this machine reaches every broker" : error));
        }
        canary.startMeasuring();
    }

    private boolean isFenced() {
        return unfenced() == 0;
    }

    private long unfenced() {
        return admin.describeCluster().getBrokersList().stream()
                .filter(broker -> target.ids().contains(broker.getBrokerId()) && !broker.getFenced())
                .count();
    }

    private static boolean await(long deadlineMs, BooleanSupplier condition) throws InterruptedException {
        for (long nowMs = MonotonicClock.nowMs(); nowMs < deadlineMs; nowMs = MonotonicClock.nowMs()) {
            if (condition.getAsBoolean()) {
                return true;
            }
            // Describing a large cluster is expensive, so a slow check is repeated less often.
            Thread.sleep(Math.min(20 * POLL_MS, POLL_MS + MonotonicClock.nowMs() - nowMs));
        }
        return false;
    }
}
