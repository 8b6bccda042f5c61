// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.disk.FileFaults;
import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.drill.BrokerOutage;
import io.tidemark.engine.log.DiskHeadroom;
import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.log.LogStore.StoredLog;
import io.tidemark.engine.memory.ThreadCounts;
import io.tidemark.engine.observe.BrokerSnapshot;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.observe.PartitionSnapshot;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ClientQuotas;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.admin.AdminBackend;
import io.tidemark.engine.request.admin.AdminRequests;
import io.tidemark.engine.request.admin.DrillRequests;
import io.tidemark.engine.request.admin.TopicStateRequests;
import io.tidemark.engine.request.admin.VetoedMetadata;
import io.tidemark.engine.request.group.GroupRequests;
import io.tidemark.engine.request.transaction.TransactionRequests;
import io.tidemark.engine.runtime.BrokerIdentity;
import io.tidemark.engine.runtime.CleanShutdownFile;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.FatalListener;
import io.tidemark.engine.runtime.ImageProgress;
import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.engine.runtime.PartitionEngine;
import io.tidemark.engine.runtime.ProducerIds;
import io.tidemark.engine.runtime.RecoveredPartition;
import io.tidemark.engine.runtime.RegisteredBoot;
import io.tidemark.engine.runtime.StartingBrokers;
import io.tidemark.engine.runtime.StopReport;
import io.tidemark.engine.runtime.TopicSettings;
import io.tidemark.engine.runtime.UntoldReport;
import io.tidemark.engine.runtime.VolumeStamp;
import io.tidemark.engine.runtime.coordinator.GroupHost;
import io.tidemark.engine.runtime.tier.TierPort;
import io.tidemark.engine.transport.Addressee;
import io.tidemark.engine.transport.AdminService;
import io.tidemark.engine.transport.DrillService;
import io.tidemark.engine.transport.EventLoops;
import io.tidemark.engine.transport.FetchService;
import io.tidemark.engine.transport.GroupService;
import io.tidemark.engine.transport.GrpcServer;
import io.tidemark.engine.transport.ProduceService;
import io.tidemark.engine.transport.ReplicaFetchClient;
import io.tidemark.engine.transport.ReplicaFetchService;
import io.tidemark.engine.transport.RequestTimeCalls;
import io.tidemark.engine.transport.SecurityService;
import io.tidemark.engine.transport.TopicStateService;
import io.tidemark.engine.transport.TransactionService;
import io.tidemark.engine.transport.TransferService;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.ClusterCommand.RegisterBroker;
import io.tidemark.metadata.control.HealthGrade;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.ratis.FormattedDirectory;
import io.tidemark.record.BatchGrowth;
import io.tidemark.record.BatchRecords;
import java.io.File;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The broker in a node: its partitions, its services and its lifecycle. */
final class BrokerRole {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerRole.class);
    private static final int REQUEST_CAPACITY = 4_096;
    private static final int REPLICA_FETCH_WAIT_MS = 2_000;
    private static final long DUPLICATE_LIMIT_LEASES = 20;
    private static final long SNAPSHOT_WAIT_MS = 2_000;

    private final NodeConfig config;
    private final FormattedDirectory directory;
    private final Parts parts;
    private final ProducerIds producerIds;
    private final BrokerIdentity identity;
    private final ReplicaFetchClient fetchClient;
    private final TopicSettings settings;
    private final PartitionEngine engine;
    private final CleanShutdownFile cleanShutdown;
    private final CleanShutdownFile.@Nullable Content lastShutdown;
    private final RegisteredBoot registeredBoot;
    private final UntoldReport untold;
    private final boolean sameBoot;
    private final VolumeStamp volumeStamp;
    private final GroupHost groups;
    private final BrokerTransactions transactions;
    private final BrokerHealth health;
    private final BrokerOutage outage;
    private final DiskReporter diskReporter;
    private final PurgeReporter purgeReporter;
    private final ImageProgress progress = new ImageProgress();
    private final StartingBrokers starting;
    private final ExecutorService decoding;
    private final Map<String, Endpoint> named = new HashMap<>();
    private volatile @Nullable LifecycleThread life;
    private volatile @Nullable BrokerSamples samples;
    private volatile @Nullable BrokerShares shares;

    /** Parts of the node that the broker works with. */
    record Parts(
            MetadataClient metadata,
            LogStore store,
            StorageWarmUp warmUp,
            EventLoops loops,
            EngineMetrics metrics,
            Clock clock,
            FatalListener fatal) {}

    /** Takes the clean-shutdown file, before any log is touched (guard G34). */
    BrokerRole(NodeConfig config, FormattedDirectory directory, Parts parts) throws IOException {
        this.config = config;
        this.directory = directory;
        this.parts = parts;
        ConfigKey.LISTENER_ROLES
                .named(config.values())
                .forEach(listener -> named.put(listener.name(), listener.advertised()));
        this.producerIds = new ProducerIds(parts.metadata());
        decoding = Executors.newFixedThreadPool(
                ThreadCounts.ofJvm().workers(config.shardCount()), new NamedThreads("tidemark-decode"));
        starting = new StartingBrokers(parts.clock());
        identity = new BrokerIdentity(config.nodeId());
        outage = new BrokerOutage(identity, parts.loops()::silenceClients);
        diskReporter = new DiskReporter(identity, parts.metadata(), this::snapshot);
        cleanShutdown = new CleanShutdownFile(directory.path());
        lastShutdown = cleanShutdown.take();
        registeredBoot = new RegisteredBoot(directory.path());
        sameBoot = registeredBoot.isSameAsLastRegistered();
        volumeStamp = new VolumeStamp(directory.path(), identity.incarnationId());
        untold = new UntoldReport(directory.path());
        fetchClient = new ReplicaFetchClient(
                identity,
                parts.loops(),
                new ReplicaFetchClient.FetchSettings(
                        REPLICA_FETCH_WAIT_MS,
                        config.replication().replicaFetchMaxBytes(),
                        config.maxMessageBytes() + BatchRecords.DECOMPRESSED_MAX_BYTES + 2 * BatchGrowth.MAX_BYTES));
        settings = new TopicSettings(config.topicDefaults(), parts.metadata()::image);
        engine = new PartitionEngine(
                new PartitionEngine.Settings(
                        config.shardCount(),
                        REQUEST_CAPACITY,
                        config.number(ConfigKey.LOG_RETENTION_CHECK_INTERVAL_MS),
                        config.replication()),
                settings,
                new PartitionEngine.Parts(
                        identity,
                        parts.metadata(),
                        parts.store(),
                        outage.guard(fetchClient),
                        parts.metrics(),
                        parts.clock(),
                        parts.fatal()),
                directory.path(),
                parts.loops());
        purgeReporter = new PurgeReporter(config.nodeId(), parts, engine);
        fetchClient.carryRepairsOf(engine.directory());
        health = new BrokerHealth(config, directory.path(), engine.workers(), parts.loops(), parts.store());
        groups = new GroupHost(
                config.groupHost(),
                config.nodeId(),
                parts.metadata(),
                engine.directory(),
                Executors.newSingleThreadScheduledExecutor(new NamedThreads("tidemark-groups")),
                parts.clock());
        transactions = new BrokerTransactions(config, parts, engine.directory(), groups, producerIds);
    }

    /** Damage was found in a log that is open: the replica is repaired. */
    void onDamage(StoredLog log, String detail) {
        engine.onDamage(log.topicId(), log.partition(), detail);
    }

    /** Creates the gRPC services and opens the extensions. Call once. */
    GrpcServer.Services services(BrokerExtensions extensions, Authorizer authorizer) throws StartupException {
        parts.metrics().watch(parts.loops().memory(), groups.budget());
        BrokerContext context = context(authorizer);
        DataPath shared = context.dataPath();
        shares = new BrokerShares(context, groups);
        samples = new BrokerSamples(context, groups, parts.store());
        Addressee addressee = new Addressee(identity.incarnationId());
        GrpcServer.Services services = new GrpcServer.Services(
                        List.of(
                                new ProduceService(shared, settings, context.producerIds(), parts.clock()),
                                new FetchService(shared),
                                new TransferService(shared, config.maxMessageBytes()),
                                addressee.guard(samples().service()),
                                addressee.guard(transactions.service(shares.requests())),
                                new GroupService(context.groups()),
                                new GroupService(context.groups()).shares(shared),
                                new TransactionService(context.transactions(), context.groups()),
                                new ReplicaFetchService(shared)),
                        List.of(
                                new AdminService(context.admin(), engine.directory()),
                                new SecurityService(new AdminRequests(context.admin()).security()),
                                new DrillService(new DrillRequests(context.admin())),
                                new TopicStateService(new TopicStateRequests(context.admin()))))
                .withDirect(extensions.open(context));
        return RequestTimeCalls.limit(services, shared.quotas().requests());
    }

    private BrokerContext context(Authorizer authorizer) {
        DataPath shared = new DataPath(
                engine.directory(),
                parts.metadata()::image,
                authorizer,
                parts.loops().memory(),
                parts.metrics(),
                decoding,
                ClientQuotas.of(
                        parts.metadata()::image,
                        parts.clock(),
                        parts.loops().memory().limits(),
                        parts.metrics()));
        var defaults = ConfigKey.GROUP_CONFIGS.withTopicDefaults(config.values(), config.explicitTopicDefaults());
        defaults.put(ConfigKey.DELETE_TOPIC_ENABLE.name(), config.text(ConfigKey.DELETE_TOPIC_ENABLE));
        AdminBackend admin = new AdminBackend(
                new VetoedMetadata(parts.metadata()),
                progress,
                starting,
                identity,
                directory.clusterId(),
                (int) config.number(ConfigKey.NUM_PARTITIONS),
                (int) config.number(ConfigKey.DEFAULT_REPLICATION_FACTOR),
                ConfigKey.CONNECTIONS.withLimits(config.values(), defaults),
                this::snapshot,
                shared.authorizer(),
                directory.path().toFile()::getTotalSpace,
                config.partitionLimit(shared.memory().limits()));
        return new BrokerContext(
                config,
                identity,
                parts.metadata(),
                shared,
                settings,
                producerIds,
                new GroupRequests(
                        groups,
                        config.groups(),
                        parts.metadata()::image,
                        parts.clock(),
                        admin.authorizer(),
                        transactions.host().calls()::grant),
                admin,
                parts.loops(),
                parts.metrics(),
                parts.clock(),
                new TransactionRequests(transactions.host(), parts.metadata()::image, parts.clock(), authorizer));
    }

    /** Log recovery and registration follow in the background, once the image is known and the storage is warm. */
    void start() {
        // Register before progress, which releases responses: the brokers they name must be in starting by then.
        parts.metadata().addListener(starting);
        parts.metadata().addListener(progress);
        parts.metadata().addListener(health);
        diskReporter.start();
        purgeReporter.start();
        Runnable recovery = () -> parts.warmUp().awaitThen(this::recoverAndLive);
        progress.reached(0).thenRunAsync(recovery, decoding).exceptionally(death -> {
            parts.fatal().onFatal("the broker could not start", death);
            return null;
        });
    }

    private void recoverAndLive() {
        List<RecoveredPartition> recovered;
        try {
            recovered = engine.recover();
        } catch (IOException failed) {
            parts.fatal().onFatal("log recovery failed: " + FileFaults.describe(failed), failed);
            return;
        }
        if (config.get(ConfigKey.FORMAT_IF_EMPTY) && !mayRegister(recovered)) {
            return;
        }
        VolumeStamp.Found volume;
        StopReport report;
        try {
            volume = volumeStamp.begin();
            report = untold.extend(StopReport.judge(lastShutdown, sameBoot && volume.sameMount(), recovered));
        } catch (IOException failed) {
            parts.fatal().onFatal("failed to persist the recovery report: " + FileFaults.describe(failed), failed);
            return;
        }
        engine.afterStop(report);
        if (!recovered.isEmpty()) {
            LOG.info(
                    "Broker {} recovered {} logs after {} shutdown{}",
                    identity.brokerId(),
                    recovered.size(),
                    lastShutdown != null ? "a clean" : "an unclean",
                    report.lossy() ? " that may have lost records that were not fsynced" : "");
        }
        LifecycleThread started = new LifecycleThread(
                times(),
                image -> volume.checked(registration(report), image),
                new LifecycleThread.Parts(
                        identity, parts.metadata(), engine, parts.clock(), parts.fatal(), this::onRegistered));
        life = started;
        started.start(health.checks(), outage, config.voters());
        groups.start();
        transactions.host().start();
    }

    private boolean mayRegister(List<RecoveredPartition> recovered) {
        try {
            String problem = new OrphanedVolume(directory, recovered).check(parts.metadata(), progress);
            if (!problem.isEmpty()) {
                parts.fatal().onFatal(problem, null);
            }
            return problem.isEmpty();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** The order matters: while the boot id is the old one, a lost report is no loss. */
    private void onRegistered() {
        try {
            untold.told();
            registeredBoot.registered();
            volumeStamp.registered();
            producerIds.prefetch();
        } catch (IOException failed) {
            parts.fatal().onFatal("failed to persist the registration: " + FileFaults.describe(failed), failed);
        }
    }

    private RegisterBroker registration(StopReport report) {
        return new RegisterBroker(
                identity.brokerId(),
                identity.incarnationId(),
                config.advertisedListener(),
                config.text(ConfigKey.BROKER_RACK),
                directory.directoryId(),
                report.previousBrokerEpoch(),
                report.lossy(),
                report.uncleanPartitions(),
                identity.replicaSecret(),
                RegisterBroker.NOT_OBSERVED,
                FeatureLevel.LATEST,
                config.partitionLimit(parts.loops().memory().limits()));
    }

    private LifecycleTimes times() {
        return new LifecycleTimes(
                config.heartbeatIntervalMs(),
                config.heartbeatIntervalMs(),
                DUPLICATE_LIMIT_LEASES * config.sessionTimeoutMs(),
                config.number(ConfigKey.CONTROLLED_SHUTDOWN_TIMEOUT_MS),
                2L * config.sessionTimeoutMs());
    }

    /** Why the broker is not ready, in one line; empty when it is. */
    String notReady() {
        LifecycleThread current = life;
        if (current == null) {
            return "recovering logs, or no metadata yet";
        }
        if (outage.isSilent()) {
            return "broker is silent for a leader-loss drill";
        }
        String problem = health.problem(parts.metadata().image());
        if (!problem.isEmpty()) {
            return problem;
        }
        if (current.phase() != BrokerLifecycle.Phase.RUNNING) {
            return "broker is " + current.phase();
        }
        // Brokers that register at the same time get past the controller's check.
        BrokerImage other = parts.metadata().image().otherBrokerAt(config.advertisedListener(), config.nodeId());
        if (other != null) {
            return "broker " + other.brokerId() + " also advertises " + other.endpoint()
                    + "; give each broker its own advertised.listeners";
        }
        if (!BrokerListeners.of(parts.metadata().image(), config.nodeId())
                .entrySet()
                .containsAll(named.entrySet())) {
            return "the named listeners are not advertised yet";
        }
        return current.isLeaseValid() ? "" : "broker has no valid lease";
    }

    /** Available once the services exist. */
    BrokerSamples samples() {
        return Objects.requireNonNull(samples);
    }

    BrokerTransactions transactions() {
        return transactions;
    }

    HealthGrade storageGrade() {
        return health.storage();
    }

    String phase() {
        LifecycleThread current = life;
        return current == null ? "RECOVERING" : current.phase().name();
    }

    boolean isLeaseValid() {
        LifecycleThread current = life;
        return current != null && current.isLeaseValid();
    }

    long brokerEpoch() {
        return identity.brokerEpoch();
    }

    /** The partitions as they stand; waits for the shards a little. */
    List<PartitionSnapshot> snapshots() {
        if (health.storage() == HealthGrade.FAILED) {
            // Waiting for a stalled shard would tie up the HTTP threads, which also serve /ready.
            return List.of();
        }
        try {
            return engine.directory().snapshots().get(SNAPSHOT_WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return List.of();
        } catch (java.util.concurrent.ExecutionException | TimeoutException slow) {
            LOG.warn("Failed to collect partition state from the shards: {}", slow.toString());
            return List.of();
        }
    }

    private BrokerSnapshot snapshot() {
        File disk = directory.path().toFile();
        long totalBytes = disk.getTotalSpace();
        // The free space that a file system reports ignores a disk quota.
        long limitBytes = parts.store().isFullForRecords() ? DiskHeadroom.bytes(totalBytes) : Long.MAX_VALUE;
        return new BrokerSnapshot(
                parts.clock().wallMs(),
                Math.min(disk.getUsableSpace(), limitBytes),
                totalBytes,
                snapshots(),
                engine.directory().part(TierPort.class).deletionFailures(),
                engine.directory().part(TierPort.class).removedReplicas(),
                engine.unacknowledgedLosses());
    }

    /** Runs the controlled shutdown, and returns when the broker may stop. */
    void leave() throws InterruptedException {
        LifecycleThread current = life;
        if (current == null) {
            return;
        }
        CompletableFuture<String> left = current.leave();
        try {
            left.get(config.number(ConfigKey.CONTROLLED_SHUTDOWN_TIMEOUT_MS) + 1_000, TimeUnit.MILLISECONDS);
        } catch (java.util.concurrent.ExecutionException | TimeoutException hung) {
            LOG.warn("Controlled shutdown was not confirmed; stopping anyway: {}", hung.toString());
        }
    }

    /** Stops everything; the clean-shutdown file comes last, and only after every log was closed (guard G38). */
    void stop(boolean clean) throws InterruptedException, IOException {
        LifecycleThread current = life;
        if (current != null) {
            current.close();
        }
        diskReporter.close();
        purgeReporter.close();
        health.stop();
        samples().close();
        Objects.requireNonNull(shares).stop();
        transactions.stop();
        groups.stop();
        fetchClient.close();
        decoding.shutdownNow();
        List<RecoveredPartition> ends = engine.stop();
        if (clean && ends != null && identity.brokerEpoch() >= 0) {
            cleanShutdown.write(identity.brokerEpoch(), ends);
        }
    }
}
