// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.health.Progress;
import io.tidemark.engine.log.LogRepair;
import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.memory.ThreadCounts;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.replication.ReplicationConfig;
import io.tidemark.engine.runtime.replica.DamagedReplicas;
import io.tidemark.engine.runtime.replica.LogEndReports;
import io.tidemark.engine.runtime.replica.LogRepairs;
import io.tidemark.engine.runtime.replica.LostRecords;
import io.tidemark.engine.runtime.replica.RemovedReplicas;
import io.tidemark.engine.runtime.tier.TierService;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.BrokerLife;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.CorruptReplica;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles, starts and stops a broker's shards, logs, fetchers and flushers. */
public final class PartitionEngine {
    private static final long REPORT_TIMEOUT_MS = 5_000;
    private static final Logger LOG = LoggerFactory.getLogger(PartitionEngine.class);
    private static final int CLOSING_THREADS = 8;

    private final Shards shards;
    private final ReplicaFetchers fetchers;
    private final LogFlusher flusher;
    private final StoredLogs logs;
    private final DamagedReplicas damaged;
    private final LogStore store;
    private final PartitionDirectory directory;
    private final AssignmentTracker tracker;
    private final Housekeeping housekeeping;
    private final BrokerErasures erasures;
    private final HighWatermarkHints hints;
    private final MetadataClient metadata;
    private final EngineMetrics metrics;
    private final int brokerId;
    private final long retentionCheckMs;
    private final ExecutorService blocking;
    private final @Nullable Helpers helpers;

    /** Null without a data directory. */
    private @Nullable LostRecords losses;

    /** The engine's external dependencies. */
    public record Parts(
            BrokerIdentity identity,
            MetadataClient metadata,
            LogStore store,
            ReplicaFetchSender sender,
            EngineMetrics metrics,
            Clock clock,
            FatalListener fatal) {}

    /**
     * Settings.
     *
     * @param shardCount number of shards
     * @param requestCapacity client requests that may wait at one shard
     * @param retentionCheckMs time between looks at retention, milliseconds
     * @param replication settings of the protocol for a topic with default durability
     */
    public record Settings(int shardCount, int requestCapacity, long retentionCheckMs, ReplicationConfig replication) {}

    /** Creates a stopped engine with its own threads. The {@code helpers} may also run shard loops. */
    public PartitionEngine(Settings settings, TopicSettings topics, Parts parts, Path dataDirectory, Helpers helpers) {
        this(
                settings,
                topics,
                parts,
                HintFile.at(dataDirectory.resolve("high-watermarks")),
                EngineThreads.own(helpers, ThreadCounts.FSYNCS));
        losses = new LostRecords(dataDirectory, brokerId);
    }

    /** Creates a stopped engine on the given executors. */
    public PartitionEngine(
            Settings settings, TopicSettings topics, Parts parts, HintFile hintFile, EngineThreads threads) {
        blocking = threads.logs();
        helpers = threads.helpers();
        brokerId = parts.identity().brokerId();
        metadata = parts.metadata();
        store = parts.store();
        metrics = parts.metrics();
        shards = new Shards(settings.shardCount(), settings.requestCapacity(), parts.clock(), parts.fatal());
        fetchers = new ReplicaFetchers(
                parts.identity().brokerId(),
                new ReplicaFetchers.Parts(parts.sender(), metadata::image, shards, parts.clock()));
        flusher = new LogFlusher(threads.flushes());
        logs = new StoredLogs(store, topics);
        hints = HighWatermarkHints.load(hintFile);
        damaged = new DamagedReplicas(brokerId);
        HostPorts ports = new HostPorts(
                fetchers,
                new IsrProposer(metadata, parts.identity(), shards),
                flusher,
                hints,
                blocking,
                new LogEndReports(
                        parts.identity().brokerId(),
                        ends -> reportLogEnds(parts.identity().life(), ends)),
                new FailureReports(
                        parts.identity().brokerId(),
                        metadata::image,
                        failed -> metadata.reportFailedReplicas(parts.identity().life(), failed, REPORT_TIMEOUT_MS)),
                damaged,
                new BrokerLease(),
                metadata::image,
                parts.metrics());
        directory = new PartitionDirectory(
                shards,
                ports,
                logs,
                new KeyedTasks(blocking),
                new PartitionDirectory.Lifetime(
                        parts.clock(), new RemovedReplicas(parts.identity().brokerId())),
                topic -> configOf(topic, topics, settings.replication()));
        TierService tiers = new TierService(new TieredBroker(parts.identity(), topics, parts.clock()), metadata);
        directory.useTiers(tiers);
        damaged.repairs()
                .attach(new LogRepairs.Broker(
                        brokerId, metadata::image, logs::find, new UploadedBatches(tiers), this::onRepairAttempt));
        store.onDamage((log, detail) -> onDamage(log.topicId(), log.partition(), detail));
        store.onRestWanted(log -> directory.rest(new PartitionKey(log.topicId(), log.partition())));
        tracker = new AssignmentTracker(parts.identity().brokerId(), directory, parts.metrics());
        housekeeping = new Housekeeping(threads, directory, hints, topics, metadata::image, parts.clock());
        erasures = new BrokerErasures(brokerId, metadata, directory, store, threads.cleaner(), housekeeping);
        retentionCheckMs = settings.retentionCheckMs();
    }

    private void onRepairAttempt(PartitionKey key, boolean isIntact) {
        if (isIntact) {
            damaged.onRepaired(key);
        }
        shards.shardFor(key)
                .deliver(
                        key,
                        isIntact
                                ? (repaired, atMs) -> repaired.damage.onRepaired(atMs)
                                : (repaired, atMs) -> repaired.damage.checkKnownDamage(atMs));
    }

    private CompletionStage<?> reportLogEnds(BrokerLife life, SortedMap<PartitionKey, LogEndReports.LogEnd> ends) {
        LOG.info(
                "Reporting the log ends of {} leaderless partitions for comparison with other replicas, among them {}",
                ends.size(),
                ends.entrySet().stream().limit(3).toList());
        List<ClusterCommand.RecoveredLog> logs = new ArrayList<>();
        ends.forEach((key, end) -> logs.add(new ClusterCommand.RecoveredLog(key, end.lastEpoch(), end.logEndOffset())));
        return metadata.reportRecoveredLogs(life, logs, REPORT_TIMEOUT_MS).whenComplete((answer, failure) -> {
            if (answer == null || !answer.isOk()) {
                LOG.info("Failed to report log end offsets to the controller; retrying");
            }
        });
    }

    private static ReplicationConfig configOf(TopicImage topic, TopicSettings topics, ReplicationConfig base) {
        UnaryOperator<ReplicationConfig> flushed = config -> new ReplicationConfig(
                config.brokerId(),
                config.lagMaxMs(),
                config.fetchRetryMs(),
                config.proposalRetryMs(),
                config.replicaFetchMaxBytes(),
                config.producerExpiryMs(),
                config.leaseMs(),
                true);
        return topics.isFlushed(topic) ? flushed.apply(base) : base;
    }

    /** The workers that writes wait for, for the watchdog. */
    public List<Progress> workers() {
        List<Progress> workers = new ArrayList<>();
        shards.all().forEach(shard -> workers.add(shard.progress()));
        workers.add(flusher::progressMarker);
        workers.add(flusher::journalMarker);
        return workers;
    }

    /** Where requests go. */
    public PartitionDirectory directory() {
        return directory;
    }

    /** Reports corruption in an open log. Any thread. */
    public void onDamage(UUID topicId, int partition, String detail) {
        directory.onDamage(new PartitionKey(topicId, partition), detail);
    }

    /** Recovers every log on disk; blocks. The metadata image must be loaded, since it holds the logs' settings. */
    public List<RecoveredPartition> recover() throws IOException {
        logs.keepCorruption(damaged.repairs().isEnabled());
        List<RecoveredPartition> found = logs.recoverAll(metadata.image(), blocking);
        // A log that could not be opened is counted when it is assigned.
        found.stream().filter(log -> log.damaged() && log.logEndOffset() >= 0).forEach(log -> metrics.damageFound());
        List<RecoveredPartition> all = Stream.concat(found.stream(), vanished()).toList();
        if (losses != null) {
            losses.start(
                    all.stream()
                            .filter(this::lacksRecords)
                            .collect(Collectors.toMap(RecoveredPartition::key, RecoveredPartition::logEndOffset)),
                    metadata.image());
        }
        return all.stream().map(this::checkedAgainstHint).toList();
    }

    private boolean lacksRecords(RecoveredPartition found) {
        LogRepair log = LogRepair.of(logs.find(found.key()));
        return found.logEndOffset() >= 0
                && (hints.isAbove(found.key(), found.logEndOffset()) || (log != null && log.wasShortened()));
    }

    /** The losses of records that a start has found and no operator has acknowledged. Blocks on the disk if there are any. */
    public List<CorruptReplica> unacknowledgedLosses() {
        return losses == null ? List.of() : losses.unacknowledged(metadata.image());
    }

    private void forgetSettledLosses(ClusterImage image) {
        if (losses != null && !blocking.isShutdown()) {
            losses.takeSettled(image).forEach(file -> blocking.execute(() -> LostRecords.delete(file)));
        }
    }

    /** The replicas whose log is gone although it had committed records. It would be created again, empty. */
    private Stream<RecoveredPartition> vanished() {
        ClusterImage image = metadata.image();
        return hints.withRecords().stream()
                .filter(key -> !logs.has(key) && isAssigned(image.partition(key)))
                .map(key -> new RecoveredPartition(key, 0, -1, false));
    }

    private boolean isAssigned(@Nullable PartitionImage partition) {
        return partition != null && partition.replicas().contains(brokerId);
    }

    /** A log that ends below its checkpointed high watermark has lost committed records, however intact it looks. */
    private RecoveredPartition checkedAgainstHint(RecoveredPartition found) {
        if (found.damaged() || !hints.isAbove(found.key(), found.logEndOffset())) {
            return found;
        }
        LOG.warn(
                "Log of {} ends at {}, below its checkpointed high watermark; the replica has to catch up before it is eligible to lead",
                found.key(),
                found.logEndOffset());
        return new RecoveredPartition(found.key(), found.logEndOffset(), found.lastEpoch(), true);
    }

    /**
     * Applies the report on the last shutdown; call before {@link #activate}. If writes may have been lost, the high
     * watermark hints are discarded: a truncation may have been undone, and its records would count as committed.
     */
    public void afterStop(StopReport report) {
        if (report.lossy()) {
            hints.forgetAll();
        }
    }

    /** Takes up the assignments of the image, which holds this broker's registration, and follows it from here on. */
    public void activate() {
        if (helpers != null) {
            shards.start(helpers);
        }
        tracker.activate(metadata.image());
        metadata.addListener(tracker);
        if (losses != null) {
            metadata.addListener((before, after, delta) -> forgetSettledLosses(after));
        }
        logs.setStraysAside(metadata.image());
        logs.quarantineForgotten(metadata.image(), directory.assigned());
        hints.retain(key -> metadata.image().topics().containsKey(key.topicId()) || logs.has(key));
        directory.noteUnclaimed(metadata.image());
        housekeeping.start(retentionCheckMs);
        housekeeping.repeat(erasures::check, BrokerErasures.CHECK_MS);
    }

    /**
     * Stops everything and closes every log.
     *
     * @return where each log ends; null if any log was not closed cleanly
     */
    public @Nullable List<RecoveredPartition> stop() throws InterruptedException, IOException {
        fetchers.close();
        damaged.repairs().stop();
        housekeeping.stop();
        shards.stop();
        housekeeping.stopCompaction();
        blocking.shutdown();
        if (!blocking.awaitTermination(30, TimeUnit.SECONDS)) {
            LOG.warn("Timed out waiting for logs to open or close");
        }
        flusher.stop();
        List<RecoveredPartition> ends = helpers == null ? logs.closeAll() : closeLogsInParallel();
        store.close();
        return ends;
    }

    /** Each log takes several fsyncs, so on a slow disk one thread would outlast a supervisor's grace period. */
    private @Nullable List<RecoveredPartition> closeLogsInParallel() {
        ExecutorService closers = Executors.newFixedThreadPool(CLOSING_THREADS, new NamedThreads("tidemark-close"));
        try {
            return logs.closeAll(closers);
        } finally {
            closers.shutdown();
        }
    }
}
