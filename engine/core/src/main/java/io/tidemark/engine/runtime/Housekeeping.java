// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.disk.FileFaults;
import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.RetentionPolicy;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.runtime.read.RetractionIndex;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.TopicState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A broker's periodic tasks, such as retention and high watermark checkpoints. Runs on its own thread. */
final class Housekeeping {
    private static final Logger LOG = LoggerFactory.getLogger(Housekeeping.class);
    private static final RetentionPolicy KEEP_ALL = new RetentionPolicy(-1, -1);
    private static final long HINTS_MS = 5_000;
    private static final long REPORTS_MS = 1_000;
    private static final long REMOVED_MS = 10_000;
    private static final long SPACE_MS = 2_000;

    /** A compaction that finds no room has read its whole log in vain, so only one in this many checks of a full disk compacts. */
    private static final int CHECKS_PER_COMPACTION = 15;

    /** Each log may start a segment, and replication waits in the same queue of the shard. */
    private static final int LOGS_PER_TURN = 16;

    private final ScheduledExecutorService thread;
    private final ExecutorService cleaner;
    private final PartitionDirectory directory;
    private final HighWatermarkHints hints;
    private final TopicSettings settings;
    private final Supplier<ClusterImage> image;
    private final Clock clock;
    private final Set<Pass> unfinished = ConcurrentHashMap.newKeySet();
    private int fullChecks;

    /** A retention pass over one shard, which queues the turns after the first itself. */
    private record Pass(PartitionShard shard, boolean compacts) {}

    Housekeeping(
            EngineThreads threads,
            PartitionDirectory directory,
            HighWatermarkHints hints,
            TopicSettings settings,
            Supplier<ClusterImage> image,
            Clock clock) {
        this.thread = threads.housekeeping();
        this.cleaner = threads.cleaner();
        this.directory = directory;
        this.hints = hints;
        this.settings = settings;
        this.image = image;
        this.clock = clock;
    }

    void start(long retentionCheckMs) {
        repeat(this::writeHints, HINTS_MS);
        repeat(this::retain, retentionCheckMs);
        repeat(this::freeSpace, SPACE_MS);
        repeat(directory::reportFailures, REPORTS_MS);
        repeat(() -> directory.reportLogEnds(image.get()), REPORTS_MS);
        repeat(() -> directory.repairDamaged(image.get()), REPORTS_MS);
        repeat(() -> directory.deleteRemoved(image.get()), REMOVED_MS);
    }

    void repeat(Runnable task, long everyMs) {
        // The tasks end with the thread.
        Future<?> unused = thread.scheduleWithFixedDelay(() -> guarded(task), everyMs, everyMs, TimeUnit.MILLISECONDS);
    }

    private static void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException failed) {
            // Without this the task would never run again.
            LOG.error("Housekeeping failed", failed);
        }
    }

    /** On a full disk, writers should not wait for the next retention check. */
    void freeSpace() {
        boolean isNearlyFull = directory.isDiskNearlyFull();
        directory.tellTiers(isNearlyFull, image.get());
        if (isNearlyFull) {
            retain(++fullChecks % CHECKS_PER_COMPACTION == 0);
        }
        directory.openAwaitingSpace();
    }

    void retain() {
        retain(true);
    }

    private void retain(boolean compacts) {
        Map<Pass, List<PartitionKey>> passes = new LinkedHashMap<>();
        for (PartitionKey key : directory.assigned()) {
            passes.computeIfAbsent(new Pass(directory.shardFor(key), compacts), pass -> new ArrayList<>())
                    .add(key);
        }
        passes.forEach((pass, keys) -> {
            if (unfinished.add(pass)) {
                queueTurn(pass, keys);
            }
        });
    }

    private void queueTurn(Pass pass, List<PartitionKey> left) {
        int count = Math.min(LOGS_PER_TURN, left.size());
        guarded(() -> queueRetention(left.subList(0, count), pass.compacts()));
        if (count < left.size() && !thread.isShutdown()) {
            pass.shard().handBack(() -> queueTurn(pass, left.subList(count, left.size())));
        } else {
            unfinished.remove(pass);
        }
    }

    private void queueRetention(List<PartitionKey> keys, boolean compacts) {
        ClusterImage current = image.get();
        long wallMs = clock.wallMs();
        for (PartitionKey key : keys) {
            TopicImage topic = current.topics().get(key.topicId());
            if (topic != null) {
                RetentionPolicy policy = mayExpire(topic, key) ? settings.retention(topic) : KEEP_ALL;
                CompactionPolicy compaction = !compacts || isHeld(topic) ? null : settings.compaction(topic);
                LogConfig layout = settings.logConfig(topic);
                directory.shardFor(key).deliver(key, (host, nowMs) -> {
                    host.retain(policy, wallMs, nowMs);
                    host.tend(layout, nowMs);
                    if (compaction != null) {
                        compact(host, compaction, wallMs);
                    }
                });
            }
        }
    }

    /** What compacts a log of the topic at once, unless its cleanup is held; null if the topic is not compacted. */
    @Nullable
    Consumer<PartitionHost> compaction(TopicImage topic, boolean isHurried) {
        CompactionPolicy policy = settings.compaction(topic);
        return policy == null
                ? null
                : isHeld(topic) ? host -> {} : host -> compact(host, policy.atOnce(isHurried), clock.wallMs());
    }

    private void compact(PartitionHost host, CompactionPolicy policy, long wallMs) {
        host.compact(
                policy.keepingTombstonesFrom(firstKeptTombstone(host.state()))
                        .respecting(directory.part(RetractionIndex.class).forCompaction(image.get(), host.key)),
                host.state().role() == ReplicaState.Role.LEADER
                        ? MirrorCuts.visibility(image.get(), host.key)
                        : MirrorCuts.followerVisibility(image.get(), host.key),
                wallMs,
                cleaner);
    }

    private static boolean isHeld(TopicImage topic) {
        return topic.status().getCleanupHeld() || topic.state() == TopicState.TOPIC_STATE_RESTORING;
    }

    /** A mirror's log start follows its source, so it keeps what may be the only copy while the source is down. */
    static boolean mayExpire(TopicImage topic, PartitionKey key) {
        TopicState state = topic.state(key.partition());
        return !isHeld(topic) && state != TopicState.TOPIC_STATE_MIRROR && state != TopicState.TOPIC_STATE_PROMOTING;
    }

    /**
     * Tombstones stay for the followers that have fetched from this leader, and in the last committed batch. Some Kafka clients
     * reach the end of a log only by reading a record there.
     */
    private static long firstKeptTombstone(ReplicaState state) {
        long lastOffset = Math.max(0, state.highWatermark() - 1);
        return state.followerEndOffsets().stream().filter(offset -> offset >= 0).reduce(lastOffset, Math::min);
    }

    void writeHints() {
        try {
            hints.write();
        } catch (IOException failed) {
            LOG.warn("Failed to checkpoint high watermarks: {}", FileFaults.describe(failed));
        }
    }

    /** Stops the periodic tasks. Inputs that are queued at the shards may still start a compaction. */
    void stop() throws InterruptedException {
        thread.shutdown();
        if (!thread.awaitTermination(10, TimeUnit.SECONDS)) {
            LOG.warn("Timed out waiting for housekeeping to stop");
        }
        writeHints();
    }

    /** Ends compaction; once the shards have stopped. */
    void stopCompaction() throws InterruptedException {
        cleaner.shutdownNow();
        if (!cleaner.awaitTermination(10, TimeUnit.SECONDS)) {
            LOG.warn("Timed out waiting for compaction to stop");
        }
    }
}
