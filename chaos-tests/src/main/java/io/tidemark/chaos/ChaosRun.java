// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos;

import io.tidemark.chaos.backup.BackupWorkload;
import io.tidemark.chaos.cleanup.CleanupWorkload;
import io.tidemark.chaos.fault.Battlefield;
import io.tidemark.chaos.fault.Injury;
import io.tidemark.chaos.fault.Nemesis;
import io.tidemark.chaos.process.LoopbackNetwork;
import io.tidemark.chaos.process.NamespaceNetwork;
import io.tidemark.chaos.process.Network;
import io.tidemark.chaos.process.NodePlan;
import io.tidemark.chaos.process.NodesGivenBytes;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.process.ProxyNetwork;
import io.tidemark.chaos.process.StateWatch;
import io.tidemark.chaos.process.StoppedLogs;
import io.tidemark.chaos.queue.QueueWorkload;
import io.tidemark.chaos.report.ReportPage;
import io.tidemark.chaos.report.RunFigures;
import io.tidemark.chaos.report.Verdict;
import io.tidemark.chaos.runner.Run;
import io.tidemark.chaos.security.SecurityWorkload;
import io.tidemark.chaos.transaction.TransactionWorkload;
import io.tidemark.chaos.workload.HistoryRecorder;
import io.tidemark.chaos.workload.LastMembers;
import io.tidemark.chaos.workload.LogWorkload;
import io.tidemark.chaos.workload.WorkloadPlan;
import io.tidemark.simulator.history.AtRest;
import io.tidemark.simulator.history.Conditions;
import io.tidemark.simulator.history.FaultRecord;
import io.tidemark.simulator.history.History;
import io.tidemark.simulator.history.Membership;
import io.tidemark.simulator.history.NodeSample;
import io.tidemark.simulator.history.RunRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One chaos run. It starts a cluster and a workload, injects and heals faults one at a time, stops everything, reads every
 * replica's files and checks the invariants.
 */
final class ChaosRun {
    private static final String TOPIC = "chaos";
    /** The topics whose batches are compared. Not the compacted one, since its replicas retain different batches. */
    private static final List<String> TOPICS = List.of(TOPIC, WorkloadPlan.registerTopic(TOPIC));

    private static final String INJECTED = "confirmed injections of ";
    private static final int WRITERS = 6;
    private static final int READERS = 2;
    private static final long FLOWING = 100;
    private static final Duration CALM = Duration.ofSeconds(3);
    /** A fault-free period that exceeds the response time allowed for a healthy cluster. The load ends with one. */
    private static final Duration REST = Duration.ofSeconds(10);

    private static final Duration WHOLE = Duration.ofSeconds(90);

    /** How long the clients may continue after the faults until they have written enough. */
    private static final Duration OVERTIME = Duration.ofMinutes(3);

    private static final Pattern KEEPS_LEADERS = Pattern.compile(".*half-lease|slow-.*|full-disk.*|clock-.*");

    private final Run run;
    private final RunPlan plan;
    private final Random random;
    private final List<FaultRecord> faults = new ArrayList<>();
    private final MachineStalls stalls = new MachineStalls();
    private @Nullable TransactionWorkload transactions;
    private @Nullable QueueWorkload queue;
    private long clientsStartedNanos;

    /** Supplies the data recorded so far, for the report of an aborted run. */
    private Supplier<RunRecord> soFar = () -> RunRecord.of(new History(List.of(), new TreeMap<>()));

    /** Carries out a plan. The tests of the workloads that make plans replace it. */
    interface Performer {
        void perform(Run run, RunPlan plan) throws IOException, InterruptedException;
    }

    private ChaosRun(Run run, RunPlan plan) {
        this.run = run;
        this.plan = plan;
        this.random = new Random(plan.seed());
    }

    static void perform(Run run, RunPlan plan) throws IOException, InterruptedException {
        new ChaosRun(run, plan).perform();
    }

    private void perform() throws IOException, InterruptedException {
        run.fact("seconds of load", plan.load().toMillis() / 1_000.0);
        run.fact("topic configs", plan.topicConfig());
        run.reportWith(unused -> report(run, soFar.get()));
        stalls.start();
        try {
            ProcessCluster cluster =
                    run.start(plan.setup().withDefault("log.retention.check.interval.ms", "500"), network());
            exercise(cluster);
            run.count("processes killed", cluster.killCount());
        } finally {
            stalls.stop();
        }
    }

    private void exercise(ProcessCluster cluster) throws IOException, InterruptedException {
        Path directory = run.directory();
        try (CleanupWorkload cleanup = new CleanupWorkload(cluster, plan.nemeses());
                SecurityWorkload security = new SecurityWorkload(cluster);
                BackupWorkload backup = plan.hasBackup() ? new BackupWorkload(cluster) : null;
                TransactionWorkload transactional = plan.hasTransactions() ? new TransactionWorkload(cluster) : null;
                QueueWorkload jobs = plan.hasQueue() ? new QueueWorkload(cluster) : null;
                HistoryRecorder recorder = new HistoryRecorder(directory.resolve("history.jsonl"))) {
            WorkloadPlan work = workload(cluster);
            transactions = transactional;
            queue = jobs;
            prepare(cluster, work, cleanup);
            LogWorkload workload = new LogWorkload(work, recorder, new NodesGivenBytes(cluster));
            History history;
            List<NodeSample> samples;
            long loadNanos;
            long loadEndNanos;
            List<Membership> members;
            PlannedFaults planned;
            try (StateWatch watch =
                    new StateWatch(cluster, TOPIC, recorder::nowNanos, directory.resolve("states.jsonl"))) {
                soFar = () -> soFar(recorder.finish(new TreeMap<>()), watch.samples());
                Battlefield field =
                        new Battlefield(cluster, TOPIC, plan.topicConfig(), watch, recorder::nowNanos, random);
                planned = planned(field);
                security.start(TOPIC);
                loadNanos = load(workload, cleanup, planned, field, recorder);
                loadEndNanos = recorder.nowNanos();
                security.finish(run::violation, run::unproven);
                stop(cleanup);
                history = stop(workload, recorder);
                checkTransactionsAndQueue();
                workload.unproven().forEach(run::unproven);
                run.checkNodes();
                cluster.forcedStops().forEach(stop -> late("NodesLeaveInGoodOrder", stop));
                members = LastMembers.of(work, TOPICS);
                if (members.isEmpty()) {
                    late("NodesTellWhoHoldsWhat", "no node answered before the stop");
                }
                samples = watch.samples();
            }
            soFar = () -> soFar(history, samples);
            checkRestore(backup, history, recorder);
            if (!cluster.stop(cluster.nodeIds())) {
                late("NodesLeaveInGoodOrder", "not every node shut down gracefully");
            }
            StoppedLogs.Found left = StoppedLogs.read(cluster.nodes(), TOPIC, TOPICS);
            left.unreadable().forEach(log -> run.violation(ExternalEvidence.LOGS_CAN_BE_READ, log));
            cleanup.check(line -> run.violation(ExternalEvidence.COMPACTION_KEEPS_LATEST_VALUES, line), run::unproven);
            AtRest rest = new AtRest(TOPIC, left.logs(), members);
            RunRecord record = new RunRecord(history, rest, samples, List.copyOf(faults), conditions(loadEndNanos));
            soFar = () -> record;
            planned.gaps(faults).forEach(run::unproven);
            Verdict verdict = Verdict.of(record, loadNanos, areElectionsExpected());
            verdict.anomalies().forEach((property, found) -> found.forEach(each -> run.violation(property, each)));
            verdict.gaps().forEach(run::unproven);
        }
    }

    private Conditions conditions(long loadEndNanos) {
        return new Conditions(loadEndNanos, stalls.isHeavy() ? stalls.describe() : "", clientsStartedNanos);
    }

    /** Adds the figures to the summary, and writes {@code report.html}. */
    static void report(Run run, RunRecord record) throws IOException {
        RunFigures figures = RunFigures.of(record);
        run.fact("share of sends acknowledged", figures.okShare());
        run.count("operations", figures.operations());
        run.count("values sent", figures.sent());
        run.count("values acknowledged", figures.acknowledged());
        run.count("records polled", figures.polled());
        run.count("leader changes of partitions", figures.elections());
        run.count("seconds with a leader change", figures.electionMoments());
        run.count("group generations", figures.generations());
        run.count("group commits", figures.commits());
        record.faults().forEach(fault -> run.count(INJECTED + fault.fault(), fault.isProven() ? 1 : 0));
        Path page = run.directory().resolve("report.html");
        ReportPage.write(page, "Chaos run " + run.seed(), run.description(), record, run.verdict());
    }

    private void prepare(ProcessCluster cluster, WorkloadPlan work, CleanupWorkload cleanup) {
        cluster.createTopic(TOPIC, Battlefield.PARTITIONS, plan.topicConfig());
        cluster.createTopic(work.registerTopic(), 1, Map.of());
        cluster.createOffsetsTopic(TOPIC, plan.topicConfig());
        cleanup.start(plan.topicConfig(), plan.seed());
        if (transactions != null) {
            transactions.start(plan.topicConfig(), plan.seed());
        }
        if (queue != null) {
            queue.start(plan.topicConfig(), plan.seed());
        }
    }

    private void checkTransactionsAndQueue() throws IOException, InterruptedException {
        try {
            if (transactions != null) {
                transactions.finish(
                        line -> run.violation(TransactionWorkload.TRANSACTIONS_ARE_ISOLATED, line), run::unproven);
            }
            if (queue != null) {
                queue.finish(run);
            }
        } catch (IllegalStateException e) {
            late("ClientsGoOn", e + (e.getCause() == null ? "" : ": " + e.getCause()));
        }
    }

    private Network network() {
        if (plan.isNamespaced()) {
            return new NamespaceNetwork();
        }
        return plan.needsProxies() ? new ProxyNetwork() : new LoopbackNetwork();
    }

    private void checkRestore(@Nullable BackupWorkload backup, History history, HistoryRecorder recorder)
            throws InterruptedException {
        if (backup != null) {
            backup.check(history, TOPIC, CleanupWorkload.COMPACTED, recorder.nowNanos())
                    .forEach(line -> run.violation(ExternalEvidence.RESTORE_EQUALS_HISTORY, line));
        }
    }

    private RunRecord soFar(History history, List<NodeSample> samples) {
        return new RunRecord(history, List.of(), samples, List.copyOf(faults));
    }

    private PlannedFaults planned(Battlefield field) throws IOException {
        PlannedFaults planned = PlannedFaults.of(plan, nemesis -> nemesis.suits(field));
        run.fact("planned faults", planned.planned().stream().map(Nemesis::name).toList());
        run.fact(
                "faults that do not suit this cluster",
                planned.unsuited().stream().map(Nemesis::name).toList());
        // The summary then lists a fault that no run has injected.
        planned.suiting().forEach(nemesis -> run.count(INJECTED + nemesis.name(), 0));
        if (planned.suiting().isEmpty()) {
            throw new IllegalArgumentException("none of the faults suits this cluster");
        }
        return planned;
    }

    /**
     * Runs the workload and the faults. Stops the clients even if the harness fails, so that they do not disturb the
     * next run. Returns the load's duration, which sets the number of writes that a valid run needs. On a slow
     * machine the clients continue until they reach that number.
     */
    private long load(
            LogWorkload workload,
            CleanupWorkload cleanup,
            PlannedFaults planned,
            Battlefield field,
            HistoryRecorder recorder)
            throws IOException, InterruptedException {
        workload.start(WRITERS, READERS);
        clientsStartedNanos = plan.setup().isSecure() ? recorder.nowNanos() : 0;
        try {
            awaitFlow(workload);
            harm(planned, cleanup, field, recorder);
        } catch (RuntimeException | IOException e) {
            workload.abandon();
            throw e;
        }
        pause(REST);
        long loadNanos = recorder.nowNanos();
        while (workload.acknowledged() < Verdict.leastAcknowledged(loadNanos)
                && recorder.nowNanos() - loadNanos < OVERTIME.toNanos()
                && run.verdict().isGood()) {
            pause(Duration.ofMillis(100));
        }
        run.fact("seconds of overtime for writes", (recorder.nowNanos() - loadNanos) / 1_000_000_000);
        return loadNanos;
    }

    private WorkloadPlan workload(ProcessCluster cluster) {
        List<String> addresses = cluster.nodes().stream().map(NodePlan::address).toList();
        String kafka = plan.setup().hasKafka()
                ? String.join(
                        ",",
                        cluster.nodes().stream().map(NodePlan::kafkaAddress).toList())
                : "";
        return new WorkloadPlan(TOPIC, Battlefield.PARTITIONS, cluster.config(), addresses, plan.seed(), kafka);
    }

    /** Waits for the first acknowledged writes, since a fault injected earlier would have nothing to disrupt. */
    private void awaitFlow(LogWorkload workload) {
        try {
            ProcessCluster.await("the first writes", WHOLE, () -> workload.acknowledged() >= FLOWING);
        } catch (IllegalStateException e) {
            late("WritesFlowAtFirst", String.valueOf(e.getMessage()));
        }
    }

    private void stop(CleanupWorkload cleanup) throws InterruptedException {
        try {
            cleanup.stop();
        } catch (IllegalStateException e) {
            late("ClientsGoOn", e + (e.getCause() == null ? "" : ": " + e.getCause()));
        }
    }

    private History stop(LogWorkload workload, HistoryRecorder recorder) throws InterruptedException {
        try {
            return workload.stop();
        } catch (RuntimeException e) {
            late("ClientsGoOn", e + (e.getCause() == null ? "" : ": " + e.getCause()));
            return recorder.finish(new TreeMap<>());
        }
    }

    /** Injects the planned faults one at a time, then further faults until the load time is over. */
    private void harm(PlannedFaults planned, CleanupWorkload cleanup, Battlefield field, HistoryRecorder recorder)
            throws IOException {
        // A send that hangs while secured clients start is timed only from here, so it needs time to exceed its limit.
        pause(plan.setup().isSecure() ? REST : CALM);
        FaultTurns turns = new FaultTurns(planned, plan.load(), random);
        long startNanos = recorder.nowNanos();
        boolean isWhole = true;
        Optional<Nemesis> next = turns.next(Duration.ZERO);
        while (isWhole && next.isPresent()) {
            isWhole = strike(next.get(), cleanup, field, recorder);
            pause(CALM);
            next = turns.next(Duration.ofNanos(recorder.nowNanos() - startNanos));
        }
    }

    /** Injects a fault and heals it. Returns whether all replicas got back in sync. */
    private boolean strike(Nemesis nemesis, CleanupWorkload cleanup, Battlefield field, HistoryRecorder recorder)
            throws IOException {
        long startNanos = recorder.nowNanos();
        recorder.nemesis(nemesis.name(), "start");
        Injury injury;
        try {
            injury = nemesis.strike(field);
        } catch (IllegalStateException e) {
            late("WholeBeforeAFault", nemesis.name() + ": " + e.getMessage());
            return false;
        }
        String evidence = injury.evidence();
        recorder.nemesis(nemesis.name(), injury.targets());
        long holdEndNanos = recorder.nowNanos() + nemesis.hold().toNanos();
        while (recorder.nowNanos() < holdEndNanos) {
            LockSupport.parkNanos(Math.min(500_000_000L, holdEndNanos - recorder.nowNanos()));
            evidence = evidence.isEmpty() ? injury.evidence() : evidence;
        }
        injury.heal();
        long endNanos = recorder.nowNanos();
        recorder.nemesis(nemesis.name(), "healed; " + evidence);
        long wholeNanos = -1;
        try {
            field.cluster().awaitWhole(TOPIC, WHOLE);
            cleanup.awaitInSync(WHOLE);
            if (transactions != null) {
                transactions.awaitInSync(WHOLE);
            }
            if (queue != null) {
                queue.awaitInSync(WHOLE);
            }
            wholeNanos = recorder.nowNanos();
            recorder.nemesis(nemesis.name(), "whole");
        } catch (IllegalStateException e) {
            late("WholeAgainAfterHealing", nemesis.name() + " of " + injury.targets() + ": " + e.getMessage());
        }
        faults.add(new FaultRecord(
                nemesis.name(),
                injury.targets(),
                startNanos,
                endNanos,
                wholeNanos,
                !evidence.isEmpty(),
                evidence,
                injury.lostDisks(),
                injury.damages()));
        return wholeNanos >= 0;
    }

    /** False if the run injected only faults that a leader should survive, as a short run can. */
    private boolean areElectionsExpected() {
        return faults.stream()
                .anyMatch(fault -> !KEEPS_LEADERS.matcher(fault.fault()).matches());
    }

    /** Reports a missed deadline. It is a violation only if the machine did not stall the harness itself. */
    private void late(String property, String what) {
        if (stalls.isHeavy()) {
            run.unproven(property + ": " + what + ", but " + stalls.describe());
        } else {
            run.violation(property, what);
        }
    }

    private static void pause(Duration time) {
        long deadlineNanos = System.nanoTime() + time.toNanos();
        while (System.nanoTime() < deadlineNanos) {
            LockSupport.parkNanos(deadlineNanos - System.nanoTime());
        }
    }
}
