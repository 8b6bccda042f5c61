// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.tidemark.engine.broker.BrokerLifecycle;
import io.tidemark.engine.broker.LifecycleThread;
import io.tidemark.engine.broker.LifecycleTimes;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.replication.DeleteInput;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.replication.ReplicationConfig;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.Responder;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.runtime.BrokerIdentity;
import io.tidemark.engine.runtime.CleanShutdownFile;
import io.tidemark.engine.runtime.EngineThreads;
import io.tidemark.engine.runtime.ImageProgress;
import io.tidemark.engine.runtime.PartitionEngine;
import io.tidemark.engine.runtime.PartitionHost;
import io.tidemark.engine.runtime.PartitionShard;
import io.tidemark.engine.runtime.RecoveredPartition;
import io.tidemark.engine.runtime.StopReport;
import io.tidemark.engine.runtime.TopicDefaults;
import io.tidemark.engine.runtime.TopicSettings;
import io.tidemark.engine.runtime.VolumeStamp;
import io.tidemark.engine.runtime.tier.TierService;
import io.tidemark.engine.runtime.tier.TierSetup;
import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand.RegisterBroker;
import io.tidemark.metadata.command.RequestStop;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.DeleteRecordsPartition;
import io.tidemark.v1.DeleteRecordsRequest;
import io.tidemark.v1.DeleteRecordsResponse;
import io.tidemark.v1.DiskReport;
import io.tidemark.v1.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** One incarnation of a broker process: the production engine and lifecycle over simulated ports. */
public final class SimBroker extends SimProcess {
    /** Counts the ticks at which a leader has withdrawn from a partition, and no write waits there. */
    public static final String WITHDRAWN = "a leader has sent its clients away";

    private static final String WITHDRAWING = "a leader has withdrawn, and writes still wait";

    static final int FETCH_BYTES = 4_096;
    private static final long ROUND_MICROS = 1_500;
    private static final long TICK_MICROS = 50_000;
    private static final long REPORT_MS = 1_000;
    private static final EngineMetrics METRICS = new EngineMetrics(new CompositeMeterRegistry());

    private final Stage stage;
    private final Machine machine;
    private final BrokerIdentity identity;
    private final SimMetadataClient metadata;
    private final PartitionEngine engine;
    private final EngineThreads threads;
    private final SimThread logThread;
    private final SimFetches fetches;
    private final SimRequests requests;
    private final @Nullable SimCoordinators coordinators;
    private final ImageProgress progress = new ImageProgress();
    private final CleanShutdownFile.@Nullable Content lastShutdown;
    private final boolean sameBoot;
    private final List<PartitionShard> shards = new ArrayList<>();
    private final Map<PartitionKey, Long> lastWithdrawnMs = new HashMap<>();
    private @Nullable LifecycleThread life;
    private boolean roundPlanned;
    private boolean leaving;
    private long nextReportMs;

    SimBroker(Stage stage, Machine machine) {
        super(stage.world(), machine.node());
        this.stage = stage;
        this.machine = machine;
        Prng prng = machine.prng();
        identity = new BrokerIdentity(machine.node(), prng.uuid(), prng.uuid());
        lastShutdown = machine.takeClean();
        sameBoot = machine.isSameBootAsLastRegistered();
        metadata = new SimMetadataClient(this, stage.network(), stage.quorum(), prng);
        logThread = new SimThread(this, machine.disk()::accessMicros, machine.disk()::isHung);
        threads = new EngineThreads(
                logThread,
                new SimThread(this, machine.disk()::flushMicros, machine.disk()::isHung),
                new SimThread(this, () -> prng.between(100, 1_000)),
                null,
                new SimThread(this, machine.disk()::accessMicros));
        fetches = new SimFetches(this, stage.network(), identity);
        SimulationConfig config = stage.config();
        TopicSettings topics = new TopicSettings(
                new TopicDefaults(
                        config.segmentBytes(), 60_000, config.retentionMs(), config.retentionBytes(), 1 << 20),
                metadata::image);
        ReplicationConfig replication = new ReplicationConfig(
                machine.node(), config.lagMaxMs(), 50, 200, FETCH_BYTES, 3_600_000, config.leaseMs(), false);
        engine = new PartitionEngine(
                new PartitionEngine.Settings(1, config.requestCapacity(), 1_000, replication),
                topics,
                new PartitionEngine.Parts(
                        identity,
                        metadata,
                        machine.disk(),
                        fetches,
                        METRICS,
                        machine.clock(),
                        (reason, cause) -> onFatal(reason, cause)),
                machine.hintFile(),
                threads);
        requests = SimRequests.of(engine.directory(), metadata, topics, METRICS, machine.clock());
        coordinators = config.transactions() ? new SimCoordinators(this, stage.network(), engine.directory()) : null;
    }

    /** Connects the broker to an object store, as its extension would. */
    public void attachTier(SimStore store, TierSetup.Sizes sizes, long deleteDelayMs, long paceMs) {
        Prng keys = new Prng(identity.incarnationId().getLeastSignificantBits());
        TierSetup setup = new TierSetup(
                new SimPool(this, store::latencyMicros),
                new SimPool(this, store::latencyMicros),
                new SimThread(this, store::latencyMicros),
                keys::nextLong,
                sizes,
                deleteDelayMs,
                paceMs);
        tier().attach(store.reachedBy(this), setup);
    }

    public TierService tier() {
        return engine.directory().part(TierService.class);
    }

    /** Recovers the logs once the image is known, then begins the broker's incarnation. */
    void begin() {
        metadata.addListener(progress);
        var unused = progress.reached(0).thenRun(() -> world().after(
                        machine.prng().between(1_000, 80_000), this, World.TASK, this::recoverAndLive));
    }

    private void recoverAndLive() {
        List<RecoveredPartition> recovered = new ArrayList<>();
        logThread.inline(() -> {
            try {
                recovered.addAll(engine.recover());
            } catch (IOException failed) {
                onFatal("recovery failed", failed);
            }
        });
        StopReport report = machine.extendUntold(StopReport.judge(lastShutdown, sameBoot, recovered));
        world().say("broker " + node() + " recovered " + recovered + ", " + report);
        engine.afterStop(report);
        VolumeStamp.Found volume = new VolumeStamp.Found(true, machine.stamp(identity.incarnationId()));
        LifecycleThread started = new LifecycleThread(
                new LifecycleTimes(300, 200, 20_000, 6_000, 3_000),
                image -> volume.checked(registration(report), image),
                new LifecycleThread.Parts(
                        identity, metadata, engine, machine.clock(), this::onFatal, machine::registered),
                new SimThread(this, () -> machine.prng().between(50, 1_000)));
        life = started;
        if (coordinators != null) {
            coordinators.start();
        }
        started.start(SimHealthChecks.of(stage, this, engine.workers()));
        tick();
    }

    private RegisterBroker registration(StopReport report) {
        return new RegisterBroker(
                node(),
                identity.incarnationId(),
                new Endpoint("broker" + node(), 9000),
                rackOf(node()),
                machine.directoryId(),
                report.previousBrokerEpoch(),
                report.lossy(),
                report.uncleanPartitions(),
                identity.replicaSecret(),
                RegisterBroker.NOT_OBSERVED,
                FeatureLevel.LATEST,
                0);
    }

    private void tick() {
        world().after(TICK_MICROS, this, World.TICK, () -> {
            planRound(0);
            reportDisk();
            noteWithdrawal();
            tick();
        });
    }

    private void noteWithdrawal() {
        for (PartitionHost host : engine.directory().isCutOff() ? hosts() : List.<PartitionHost>of()) {
            if (engine.directory().hasWithdrawnFrom(host.key())) {
                world().reached(host.state().pendingProduces() == 0 ? WITHDRAWN : WITHDRAWING);
                lastWithdrawnMs.put(host.key(), machine.clock().monotonicMs());
            }
        }
    }

    /** Whether this leader has sent the partition's clients away at or after a time on its monotonic clock. */
    public boolean hasWithdrawnSince(PartitionKey key, long timeMs) {
        Long lastMs = lastWithdrawnMs.get(key);
        return lastMs != null && lastMs >= timeMs;
    }

    /** The simulated disk has no size, so it always has room. */
    private void reportDisk() {
        if (world().nowMs() >= nextReportMs && BalancerCommands.isActive(image())) {
            nextReportMs = world().nowMs() + REPORT_MS;
            DiskReport report = DiskReport.newBuilder()
                    .setBrokerId(node())
                    .setBrokerEpoch(brokerEpoch())
                    .build();
            var unused = metadata.submit(new BalancerCommands.ReportDisk(report), REPORT_MS);
        }
    }

    /** Requests permission to stop from the controller until it is granted or the time is up, and then shuts down. */
    public void leaveSafely(long untilMs, long downMs) {
        RequestStop request = new RequestStop(node(), brokerEpoch(), 0, List.of(), 0);
        var unused = metadata.submit(request, REPORT_MS).thenAccept(answer -> {
            if (answer.isOk() || world().nowMs() >= untilMs) {
                leave(downMs);
            } else {
                world().after(250_000, this, World.TASK, () -> leaveSafely(untilMs, downMs));
            }
        });
    }

    private void onFatal(String reason, @Nullable Throwable cause) {
        world().say("broker " + node() + " must end: " + reason);
        world().reached("process ends by itself");
        if (cause != null) {
            world().violated("process death", reason + ": " + cause);
            return;
        }
        machine.end(this, false);
        machine.startAfter(machine.prng().between(50, 500));
    }

    /** A flipped bit was found in a log that may be open here. */
    public void onDamage(PartitionKey key) {
        engine.onDamage(key.topicId(), key.partition(), "a simulated flipped bit");
    }

    /** Shuts down gracefully and restarts after the given time. */
    public void leave(long downMs) {
        LifecycleThread current = life;
        if (leaving || current == null) {
            machine.crash(false, downMs);
            return;
        }
        leaving = true;
        var unused = current.leave().thenAccept(how -> {
            world().say("broker " + node() + " leaves " + how);
            world().reached("left " + how.split(":", -1)[0]);
            // The incarnation's thread must not close itself.
            world().after(100, this, World.TASK, () -> stop(downMs));
        });
    }

    private void stop(long downMs) {
        LifecycleThread current = life;
        if (current != null) {
            current.close();
        }
        List<RecoveredPartition> ends = null;
        try {
            if (coordinators != null) {
                coordinators.stop();
            }
            ends = engine.stop();
        } catch (IOException | InterruptedException failed) {
            world().violated("process death", "stop failed: " + failed);
        }
        if (ends != null && identity.brokerEpoch() >= 0) {
            machine.writeClean(new CleanShutdownFile.Content(identity.brokerEpoch(), ends));
            world().reached("clean shutdown");
        }
        machine.end(this, false);
        machine.startAfter(downMs);
    }

    @Override
    void die() {
        super.die();
        metadata.close();
    }

    @Override
    void afterEvent() {
        if (!roundPlanned && !shard().isIdle()) {
            planRound(machine.prng().between(0, ROUND_MICROS));
        }
    }

    private void planRound(long delayMicros) {
        if (roundPlanned || machine.disk().isHung()) {
            return;
        }
        roundPlanned = true;
        world().after(delayMicros, this, World.ROUND, () -> {
            roundPlanned = false;
            shard().runOnce();
            stage.oracle().onRound(this);
        });
    }

    private PartitionShard shard() {
        if (shards.isEmpty()) {
            shards.add(engine.directory().shardFor(new PartitionKey(new UUID(0, 0), 0)));
        }
        return shards.get(0);
    }

    public List<PartitionHost> hosts() {
        return shard().hosts();
    }

    /** Returns the current state of a local replica; null if this broker does not host it. */
    public @Nullable ReplicaState stateOf(PartitionKey key) {
        for (PartitionHost host : hosts()) {
            if (host.key().equals(key)) {
                return host.state();
            }
        }
        return null;
    }

    /** Impersonates {@code named} and fetches from the log end offset of every partition led here. */
    public void onForgedFetches(SimBroker named) {
        for (PartitionHost host : hosts()) {
            if (host.state().role() == ReplicaState.Role.LEADER) {
                fetches.forge(named, host.key(), host.state());
            }
        }
    }

    /** Epoch of this incarnation; -1 before it is registered. */
    public long brokerEpoch() {
        return identity.brokerEpoch();
    }

    /** Whether this incarnation is the registered one in its own image. Until then it must not host any replica (G36). */
    public boolean knowsItself() {
        BrokerImage self = image().brokers().get(node());
        return self != null && self.brokerEpoch() == identity.brokerEpoch();
    }

    public ClusterImage image() {
        return metadata.image();
    }

    public SimMetadataClient metadata() {
        return metadata;
    }

    public UUID incarnationId() {
        return identity.incarnationId();
    }

    public Machine machine() {
        return machine;
    }

    public boolean hasLease() {
        return engine.directory().isLeaseValid();
    }

    public boolean isRunning() {
        LifecycleThread current = life;
        return current != null && current.phase() == BrokerLifecycle.Phase.RUNNING;
    }

    public String phase() {
        LifecycleThread current = life;
        return current == null ? "RECOVERING" : current.phase().name();
    }

    void oracleRequestOpened(SimWrite door, long timeoutMs) {
        stage.oracle().opened(door, world().nowMs() + timeoutMs);
    }

    void oracleRequestAnswered(SimWrite door) {
        stage.oracle().answered(door);
    }

    void acknowledged(PartitionKey key, ByteBuffer batch, long baseOffset) {
        stage.oracle().acknowledged(this, key, batch, baseOffset);
    }

    public SimRequests requests() {
        return requests;
    }

    /** Only in a run with transactions. */
    public SimCoordinators coordinators() {
        return Objects.requireNonNull(coordinators, "this run has no coordinators");
    }

    public static String rackOf(int node) {
        return "rack" + node % 2;
    }

    /** Requests deletion up to the high watermark or up to the log end. Uncommitted records must survive either request. */
    public void deleteRecords(PartitionKey key, boolean all) {
        ReplicaState state = stateOf(key);
        DeleteRecordsRequest request = DeleteRecordsRequest.newBuilder()
                .setTimeoutMs(2_000)
                .addPartitions(DeleteRecordsPartition.newBuilder()
                        .setTopicId(WireIds.toWire(key.topicId()))
                        .setPartition(key.partition())
                        .setBeforeOffset(all && state != null ? state.logEndOffset() : DeleteInput.HIGH_WATERMARK))
                .build();
        requests.offsets().delete(SimRequests.from(node()), request, new Responder<>() {
            @Override
            public void respond(DeleteRecordsResponse response) {
                ErrorCode error = response.getPartitions(0).getError();
                world().reached(
                                error == ErrorCode.ERROR_CODE_UNSPECIFIED
                                        ? "records deleted"
                                        : "deletion rejected " + SimRequests.nameOf(error));
            }

            @Override
            public void fail(String reason, Refusal refusal) {
                world().violated("contract", "a valid deletion failed as a whole: " + refusal.message());
            }
        });
    }
}
