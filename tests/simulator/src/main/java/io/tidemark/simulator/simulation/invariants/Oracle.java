// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.runtime.PartitionHost;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.RegisterBroker;
import io.tidemark.metadata.command.ClusterCommand.ReportFailedReplicas;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.RecordBatch;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimDisk;
import io.tidemark.simulator.simulation.cluster.SimWrite;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.Truth;
import io.tidemark.simulator.simulation.cluster.Witness;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tracks every committed batch, and checks each invariant after every step that can affect it. */
public final class Oracle implements Witness {
    private static final long ANSWER_SLACK_MS = 10_000;

    private final Stage stage;
    private final Map<PartitionKey, Truth> truths = new TreeMap<>();
    private final Map<Integer, Map<PartitionKey, ReplicaState>> last = new HashMap<>();
    private final Map<Integer, List<PartitionHost>> lastHosts = new HashMap<>();
    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private final List<Served> served = new ArrayList<>();
    private final Map<SimWrite, Long> open = new LinkedHashMap<>();
    private final TransactionModel transactions;
    private final List<Invariant> invariants;
    private final Invariant readStability = new ReadStability();
    private final Invariant highWatermarks = new HighWatermarkMonotone();
    /** The replica invariants that still hold after a partition has lost more data than the guarantee covers. */
    private final List<Invariant> beyondBudget = List.of(highWatermarks, new LossSparesThePrefix());

    private final Rollbacks rollbacks = new Rollbacks();

    private final Observations observations;
    private boolean isSuspended;

    private record Acknowledged(PartitionKey key, long baseOffset, long endOffset, int crc, int leaderEpoch) {}

    /** Batches on their way to a reader. */
    private record Served(int broker, PartitionKey key, int leaderEpoch, long baseOffset, long endOffset, int crc) {}

    public Oracle(Stage stage) {
        this.stage = stage;
        this.transactions = new TransactionModel(stage);
        this.observations = new Observations(stage);
        this.invariants = all(transactions);
    }

    private List<Invariant> all(TransactionModel transactions) {
        return List.of(
                new NoFaultOfTheCore(),
                highWatermarks,
                new FrozenBelowMinimum(),
                new CommittedInEnoughRacks(),
                new NothingTakenBelowMinimum(),
                new LeaderCompleteness(),
                readStability,
                new LeaderCountsMembers(),
                new MetadataRules(),
                new DemotionKeepsAvailability(),
                new EpochsGrow(),
                new StaleBrokerEpochsChangeNothing(),
                new UncleanRestartsAreOut(),
                new CandidateCompleteness(),
                new LogMatching(),
                new ArrivalTimesMatch(),
                new CompactionKeepsLatestValues(),
                new CountedIsHeld(),
                new ProducersFollowTheLog(),
                new LogsFollowTheirEpoch(),
                new FlushedIsOnDisk(),
                new SelfRepairIsHarmless(),
                new ReassignmentsCompleteInSync(),
                new TransactionsEndOnce(transactions),
                new NoTransactionHangs(transactions),
                new NoOffsetHangs(transactions),
                new StableOffsetFollowsTheLog(transactions));
    }

    public TransactionModel transactions() {
        return transactions;
    }

    @Override
    public void onStable(PartitionKey key, long offset, String purpose) {
        String undecided = transactions.undecidedBelow(key, offset);
        if (undecided != null) {
            stage.world()
                    .violated(
                            "nothing passes the last stable offset",
                            purpose + " of " + key + " reached " + offset + ", but " + undecided);
        }
    }

    @Override
    public void beyondBudget(PartitionKey key, long fromOffset) {
        truth(key).lostSilently(fromOffset);
    }

    @Override
    public void suspendLogInvariants() {
        isSuspended = true;
    }

    @Override
    public boolean isBeyondBudget(PartitionKey key) {
        return isSuspended || truth(key).sparedEndOffset() < Long.MAX_VALUE;
    }

    @Override
    public boolean isBeyondBudget() {
        return isSuspended || truths.keySet().stream().anyMatch(this::isBeyondBudget);
    }

    @Override
    public Truth truth(PartitionKey key) {
        return truths.computeIfAbsent(key, unused -> new Truth(() -> !stage.keepsTransactionState()));
    }

    @Override
    public void onRound(SimBroker broker) {
        Map<PartitionKey, ReplicaState> before = last.computeIfAbsent(broker.node(), unused -> new HashMap<>());
        List<PartitionHost> hosts = broker.hosts();
        if (!hosts.isEmpty() && !broker.knowsItself()) {
            stage.world()
                    .violated(
                            "G36 nothing is served before the image holds this life",
                            "broker " + broker.node() + " holds " + hosts.get(0).label() + " in life "
                                    + broker.brokerEpoch());
        }
        for (PartitionHost host : lastHosts.getOrDefault(broker.node(), List.of())) {
            if (!hosts.contains(host)) {
                onLastRound(broker, host, before.remove(host.key()));
            }
        }
        lastHosts.put(broker.node(), hosts);
        for (PartitionHost host : hosts) {
            ReplicaState now = host.state();
            ReplicaState earlier = before.put(host.key(), now);
            if (!now.equals(earlier)) {
                onReplica(broker, host, earlier, now);
                if (now.role() == ReplicaState.Role.LEADER) {
                    truth(host.key()).onLogStart(now.leaderEpoch(), now.logStartOffset());
                } else if (earlier != null && earlier.role() == ReplicaState.Role.LEADER) {
                    // It may have trimmed its log before it resigned.
                    truth(host.key()).onLogStart(earlier.leaderEpoch(), now.logStartOffset());
                }
            }
        }
        checkAcknowledged();
        served.forEach(this::checkServed);
        served.clear();
    }

    /** A replica may become the leader, trim its log and resign within one iteration, which {@link #onRound} would miss. */
    @Override
    public void onTrim(SimDisk disk, PartitionKey key) {
        stage.machines().stream()
                .filter(machine -> machine.disk().equals(disk))
                .flatMap(machine -> Stream.ofNullable(machine.broker()))
                .flatMap(broker -> broker.hosts().stream())
                .filter(host -> host.key().equals(key))
                .map(host -> host.replica().state())
                .filter(state -> state.role() == ReplicaState.Role.LEADER)
                .forEach(state -> truth(key).onLogStart(state.leaderEpoch(), state.logStartOffset()));
    }

    /**
     * A leader that went offline or was removed reports no high watermark, but may have raised it in its last iteration.
     * Its protocol state still has that value.
     */
    private void onLastRound(SimBroker broker, PartitionHost host, @Nullable ReplicaState before) {
        PartitionImage metadata = stage.quorum().image().partition(host.key());
        PartitionLog log = broker.machine().disk().log(host.key());
        ReplicaState.Role role = before == null ? null : before.role();
        if (metadata == null || log == null || role == ReplicaState.Role.OFFLINE || isBeyondBudget(host.key())) {
            return;
        }
        ReplicaState end = host.replica().state();
        ReplicaStep step = new ReplicaStep(stage, broker.node(), host, log, before, end, truth(host.key()), metadata);
        if (end.leader() == broker.node()
                || role == ReplicaState.Role.LEADER
                || (before != null && step.ledMeanwhile())) {
            report(readStability, readStability.onReplica(step));
        }
    }

    private void onReplica(SimBroker broker, PartitionHost host, @Nullable ReplicaState before, ReplicaState now) {
        PartitionImage metadata = stage.quorum().image().partition(host.key());
        PartitionLog log = broker.machine().disk().log(host.key());
        if (metadata == null || log == null) {
            return;
        }
        stage.world()
                .trace(now.logEndOffset() * 31
                        + now.highWatermark()
                        + now.leaderEpoch() * 7L
                        + now.role().name().length());
        if (now.role() == ReplicaState.Role.OFFLINE) {
            onLastRound(broker, host, before);
        }
        ReplicaStep step = new ReplicaStep(stage, broker.node(), host, log, before, now, truth(host.key()), metadata);
        if (stage.world().isVerbose() && (before == null || !sameRole(before, now))) {
            stage.world().say("replica " + broker.node() + " " + host.label() + " " + now);
        }
        StepCoverage.note(stage.world(), step);
        for (Invariant invariant : isBeyondBudget(host.key()) ? beyondBudget : invariants) {
            report(invariant, invariant.onReplica(step));
        }
    }

    private static boolean sameRole(ReplicaState a, ReplicaState b) {
        return a.role() == b.role()
                && a.leaderEpoch() == b.leaderEpoch()
                && a.partitionEpoch() == b.partitionEpoch()
                && a.maximalIsr().equals(b.maximalIsr())
                && b.logEndOffset() >= a.logEndOffset()
                && b.highWatermark() >= a.highWatermark();
    }

    /** An entry of the metadata log was applied. */
    public void onMetadata(ClusterImage before, ClusterImage after, ClusterCommand command, CommandAnswer answer) {
        if (command instanceof RegisterBroker register && answer.isOk()) {
            Machine machine = stage.machines().get(register.brokerId());
            SimBroker broker = machine.broker();
            if (broker != null && broker.incarnationId().equals(register.incarnationId())) {
                machine.disk().lossReported();
            }
        }
        if (command instanceof ReportFailedReplicas report && answer.isOk()) {
            Machine machine = stage.machines().get(report.sender().brokerId());
            SimBroker broker = machine.broker();
            // A report from an earlier incarnation predates any power cut that ended it.
            if (broker != null && broker.brokerEpoch() == report.sender().brokerEpoch()) {
                machine.disk().failureReported(report.partitions());
            }
        }
        after.topics().values().forEach(this::noteUncleanElections);
        after.rows(Tiers.TABLE).keySet().forEach(key -> truth(key).onTiered());
        MetadataStep step = new MetadataStep(stage, before, after, command, answer);
        MetadataCoverage.note(stage.world(), step);
        rollbacks.onMetadata(step);
        for (Invariant invariant : invariants) {
            report(invariant, invariant.onMetadata(step));
        }
    }

    private void noteUncleanElections(TopicImage topic) {
        for (int number = 0; number < topic.partitions().size(); number++) {
            int leaderEpoch = topic.partitions().get(number).lastUncleanLeaderEpoch();
            if (leaderEpoch >= 0) {
                truth(new PartitionKey(topic.topicId(), number)).electedUncleanly(leaderEpoch);
            }
        }
    }

    /** Runs all cluster-wide checks, including the expensive ones. */
    public void checkAll() {
        for (Invariant invariant : invariants) {
            report(invariant, invariant.onCluster(stage));
        }
        long nowMs = stage.world().nowMs();
        open.entrySet().removeIf(entry -> !entry.getKey().broker().isAlive());
        for (Map.Entry<SimWrite, Long> entry : open.entrySet()) {
            if (Math.max(
                                            entry.getValue(),
                                            entry.getKey()
                                                    .broker()
                                                    .machine()
                                                    .disk()
                                                    .hungUntilMs())
                                    + ANSWER_SLACK_MS
                            < nowMs
                    && !entry.getKey().broker().isPaused()) {
                stage.world()
                        .violated(
                                "L4 L10 every request is answered in time",
                                "a write due at " + entry.getValue() + " on broker "
                                        + entry.getKey().broker().node());
            }
        }
    }

    private void report(Invariant invariant, @Nullable String fault) {
        if (fault != null) {
            stage.world().violated(invariant.name(), fault);
        }
    }

    @Override
    public void forget(int node) {
        last.remove(node);
        lastHosts.remove(node);
    }

    @Override
    public void opened(SimWrite door, long dueMs) {
        open.put(door, dueMs);
    }

    @Override
    public void answered(SimWrite door) {
        open.remove(door);
    }

    @Override
    public void acknowledged(SimBroker broker, PartitionKey key, ByteBuffer batch, long baseOffset) {
        long endOffset = baseOffset + RecordBatch.lastOffsetDelta(batch) + 1;
        int crc = RecordBatch.crc(batch);
        int leaderEpoch = acknowledgingEpoch(broker, key, baseOffset, crc);
        LeaselessAcks.note(stage, broker, key, leaderEpoch);
        acknowledged.add(new Acknowledged(key, baseOffset, endOffset, crc, leaderEpoch));
    }

    /**
     * The leader epoch in which a broker decided to acknowledge a batch. It responds to a retry only after reading the original,
     * and may resign meanwhile. While its log still holds the batch, the last record shows which history it had led.
     */
    private int acknowledgingEpoch(SimBroker broker, PartitionKey key, long baseOffset, int crc) {
        ReplicaState before = last.getOrDefault(broker.node(), Map.of()).get(key);
        if (before == null || broker.stateOf(key) == null) {
            return -1;
        }
        PartitionLog log = broker.machine().disk().log(key);
        if (before.role() == ReplicaState.Role.LEADER || log == null) {
            return before.leaderEpoch();
        }
        boolean isHeld = truth(key).scanned(log).headers().stream()
                .anyMatch(held -> held.baseOffset() == baseOffset && held.crc() == crc);
        return isHeld ? Truth.epochBelow(log, log.logEndOffset()) : before.leaderEpoch();
    }

    private void checkAcknowledged() {
        for (Acknowledged ack : acknowledged) {
            if (observations.isUncommitted(ack.key, ack.leaderEpoch, ack.baseOffset, ack.endOffset, ack.crc)) {
                stage.world().violated("I5 what is acknowledged is committed", ack + committedOf(ack.key));
            }
        }
        acknowledged.clear();
    }

    @Override
    public void onServedToReader(SimBroker broker, PartitionKey key, int leaderEpoch, List<ByteBuffer> batches) {
        List<ByteBuffer> originals = new ArrayList<>();
        batches.forEach(batch -> originals.addAll(truth(key).originals().of(batch)));
        for (ByteBuffer batch : originals) {
            served.add(new Served(
                    broker.node(),
                    key,
                    leaderEpoch,
                    RecordBatch.baseOffset(batch),
                    RecordBatch.endOffset(batch),
                    RecordBatch.crc(batch)));
        }
    }

    private void checkServed(Served batch) {
        if (observations.isUncommitted(batch.key, batch.leaderEpoch, batch.baseOffset, batch.endOffset, batch.crc)) {
            stage.world().violated("I6 I7 reads show committed records", batch + committedOf(batch.key));
        }
    }

    private String committedOf(PartitionKey key) {
        return ", committed to " + truth(key).highWatermark() + " of "
                + stage.quorum().image().partition(key);
    }

    @Override
    public void onLatest(PartitionKey key, long offset, Truth.Floor floor, int leaderEpoch) {
        observations.onLatest(key, offset, floor, leaderEpoch);
    }

    @Override
    public void onTime(PartitionKey key, long offset, int leaderEpoch) {
        observations.onTime(key, offset, leaderEpoch);
    }

    @Override
    public void onReaderOutOfRange(PartitionKey key, long position, int lastEpoch, Object answer) {
        observations.onReaderOutOfRange(key, position, lastEpoch, answer);
    }
}
