// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import static java.util.Objects.requireNonNull;

import io.tidemark.metadata.client.Heartbeat;
import io.tidemark.metadata.client.HeartbeatAnswer;
import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.BrokerLife;
import io.tidemark.metadata.command.ClusterCommand.NoOp;
import io.tidemark.metadata.command.ClusterCommand.ReportRecoveredLogs;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.control.BrokerHeartbeat;
import io.tidemark.metadata.control.ControllerDuties;
import io.tidemark.metadata.control.ControllerHandover;
import io.tidemark.metadata.control.DutyConfig;
import io.tidemark.metadata.control.HealthGrade;
import io.tidemark.metadata.control.HeartbeatVerdict;
import io.tidemark.metadata.control.LeaseGrant;
import io.tidemark.metadata.control.SiteHandover;
import io.tidemark.metadata.control.balance.BalancerDuty;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node of the metadata quorum: applies the log some time after it was committed, and does the controller's duties
 * while it considers itself the leader. A deposed voter does so for a while, but nothing it proposes commits.
 */
public final class SimVoter extends SimProcess {
    /** How long an election waits for an intact replica: shorter than the default, so that runs reach its end. */
    public static final int ROLLBACK_WAIT_MS = 5_000;

    private static final long TICK_MICROS = 25_000;
    private static final long NO_OP_MS = 1000;
    private static final long ARBITER_WAIT_MS = 2_400;

    private final SimQuorum quorum;
    private final SimClock clock;
    private final int leaseMs;
    private final ControllerHandover handover;
    private final SiteHandover sites;
    private final List<SimMetadataClient> subscribers = new ArrayList<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private @Nullable ControllerDuties duties;
    private @Nullable BalancerDuty balancer;
    private long activeTerm = -1;
    private long noOpDueMs;
    private boolean handingOver;
    private long resumeAtMs;

    SimVoter(World world, int node, SimQuorum quorum, SimClock clock, int leaseMs) {
        super(world, node);
        this.quorum = quorum;
        this.clock = clock;
        this.leaseMs = leaseMs;
        this.handover = new ControllerHandover(node, leaseMs);
        this.sites = new SiteHandover(node, leaseMs);
        tick();
    }

    ClusterImage image() {
        return image;
    }

    boolean isActive() {
        return duties != null;
    }

    boolean declines() {
        return clock.monotonicMs() < handover.backoffEndMs();
    }

    private void tick() {
        world().after(TICK_MICROS, this, World.QUORUM, () -> {
            if (duties != null && clock.monotonicMs() - noOpDueMs >= 0) {
                noOpDueMs = clock.monotonicMs() + NO_OP_MS;
                propose(new NoOp());
                purgeOverdue();
            }
            act();
            tick();
        });
    }

    void becomeActive(long term) {
        duties = new ControllerDuties(
                new DutyConfig(leaseMs, 100, 500, 2_000, 4_000, 0.1, 50, 3_000),
                ROLLBACK_WAIT_MS,
                image,
                clock.monotonicMs());
        balancer = new BalancerDuty(BalancerDuty.DEFAULTS, image, clock.monotonicMs());
        activeTerm = term;
        handingOver = false;
        resumeAtMs = clock.monotonicMs();
        handover.onActive(clock.monotonicMs());
        sites.onActive(clock.monotonicMs());
        noOpDueMs = clock.monotonicMs() + NO_OP_MS;
        world().reached("controller takes over");
        act();
    }

    private void purgeOverdue() {
        for (TopicImage topic : image.topics().values()) {
            if (topic.isDeleted() && topic.purgeAtMs() <= world().nowMs()) {
                propose(new ClusterCommand.PurgeTopics(List.of(topic.topicId())));
            }
        }
    }

    void stepDown() {
        duties = null;
        activeTerm = -1;
    }

    void applied(ClusterImage next) {
        image = next;
        for (SimMetadataClient subscriber : List.copyOf(subscribers)) {
            subscriber.push(this);
        }
        act();
    }

    void subscribe(SimMetadataClient client) {
        subscribers.add(client);
        client.push(this);
    }

    void unsubscribe(SimMetadataClient client) {
        subscribers.remove(client);
    }

    /** Handles a command that did not originate from this controller. */
    void onCommand(ClusterCommand command, Consumer<CommandAnswer> answer) {
        if (duties == null) {
            answer.accept(CommandAnswer.failed(ErrorCode.ERROR_CODE_NOT_CONTROLLER, "", -1));
        } else if (command instanceof BalancerCommands.ReportDisk disk) {
            answer.accept(CommandAnswer.failed(
                    requireNonNull(balancer).onDiskReport(image, disk.report()), "", image.index()));
        } else if (command instanceof ReportRecoveredLogs report) {
            ErrorCode error = duties.onRecoveredLogs(image, report, clock.monotonicMs());
            world().reached("report of recovered logs " + error);
            answer.accept(CommandAnswer.failed(error, "", image.index()));
            act();
        } else {
            quorum.propose(this, activeTerm, command, 0, answer);
        }
    }

    HeartbeatAnswer onHeartbeat(Heartbeat heartbeat) {
        ControllerDuties active = duties;
        if (active == null) {
            return new HeartbeatAnswer(ErrorCode.ERROR_CODE_NOT_CONTROLLER, true, false, 0, 0);
        }
        handover.onHeartbeat(heartbeat.broker().brokerId(), clock.monotonicMs());
        long index = image.index();
        HeartbeatVerdict verdict = active.onHeartbeat(
                image,
                new BrokerHeartbeat(
                        heartbeat.broker(),
                        heartbeat.appliedIndex(),
                        heartbeat.wantUnfence(),
                        heartbeat.wantShutdown(),
                        heartbeat.health()),
                clock.monotonicMs());
        act();
        int grantedMs = LeaseGrant.leaseMs(verdict.leaseMs(), quorum.silenceMs(this), 0);
        return grantedMs == 0
                ? new HeartbeatAnswer(ErrorCode.ERROR_CODE_NOT_CONTROLLER, true, false, 0, 0)
                : new HeartbeatAnswer(verdict.error(), verdict.fenced(), verdict.mayShutDown(), grantedMs, index);
    }

    void onHeartbeatsBroken(BrokerLife life) {
        ControllerDuties active = duties;
        if (active != null) {
            active.onConnectionLost(life, clock.monotonicMs());
            act();
        }
    }

    private void act() {
        ControllerDuties active = duties;
        if (active == null) {
            return;
        }
        if (isHandingOver(active) || awaitsArbiter(active)) {
            return;
        }
        for (BrokerLife life : active.probesDue(clock.monotonicMs())) {
            quorum.dial(this, life, result -> {
                if (duties == active) {
                    active.onProbe(life, result, clock.monotonicMs());
                    act();
                }
            });
        }
        for (ClusterCommand command : active.due(image, clock.monotonicMs())) {
            propose(command);
        }
        requireNonNull(balancer).due(image, clock.monotonicMs()).ifPresent(this::propose);
        SimElections elections = quorum.elections();
        if (elections != null && quorum.leaderNode() == node()) {
            sites.successor(image, elections::ready, clock.monotonicMs()).ifPresent(successor -> {
                world().reached("sites: the controller hands over");
                elections.transfer(successor);
            });
        }
    }

    private boolean isHandingOver(ControllerDuties active) {
        if (!handingOver
                && quorum.leaderNode() == node()
                && handover.due(image, active, HealthGrade.OK, clock.monotonicMs()) != null) {
            world().reached("controller hands over");
            handingOver = true;
            quorum.changeLeader(0);
        }
        return handingOver;
    }

    private boolean awaitsArbiter(ControllerDuties active) {
        SimElections elections = quorum.elections();
        long nowMs = clock.monotonicMs();
        if (elections == null) {
            return false;
        }
        if (quorum.leaderNode() == node() && nowMs - resumeAtMs >= 0) {
            sites.arbiter(image, active.timedOutBrokers(image, nowMs), elections::ready, nowMs)
                    .ifPresent(third -> {
                        world().reached("sites: the controller leaves the fencing to the third voter");
                        resumeAtMs = nowMs + ARBITER_WAIT_MS;
                        elections.transfer(third);
                    });
        }
        return nowMs - resumeAtMs < 0;
    }

    /** Proposes a command as the controller; it is lost unless this voter is that. */
    public void propose(ClusterCommand command) {
        quorum.propose(this, activeTerm, command, activeTerm, answer -> {});
    }
}
