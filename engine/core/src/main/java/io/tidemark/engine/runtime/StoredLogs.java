// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.disk.FileFaults;
import io.tidemark.engine.log.EpochStart;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.log.LogStore.OpenedLog;
import io.tidemark.engine.log.LogStore.StoredLog;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.Shortage;
import io.tidemark.engine.runtime.replica.RemovedReplicas;
import io.tidemark.engine.runtime.replica.ShortageWait;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Lifetimes;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.recovery.RecoveryGaps;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logs of this node: recovered together at the start, opened on demand later, closed together at the end.
 * Thread-safe; its methods block on disks.
 */
public final class StoredLogs {
    private static final Logger LOG = LoggerFactory.getLogger(StoredLogs.class);

    private final LogStore store;
    private final TopicSettings settings;
    private final Map<PartitionKey, PartitionLog> open = new ConcurrentSkipListMap<>();
    private final Map<PartitionKey, StoredLog> unclaimed = new ConcurrentHashMap<>();
    private final Map<PartitionKey, IOException> failed = new ConcurrentHashMap<>();
    /** Those of {@link #failed} that only met a shortage. They were reported as unclean, so they may open in any state. */
    private final Set<PartitionKey> postponed = ConcurrentHashMap.newKeySet();
    /** The logs that have a directory, whether they are open or not. */
    private final Set<PartitionKey> present = ConcurrentHashMap.newKeySet();
    /** The index of the startup image, for each recovered log whose topic was in it. */
    private final Map<PartitionKey, Long> knownAtIndex = new ConcurrentHashMap<>();

    private volatile boolean keepsCorruption;

    /** Nothing opened yet. */
    public StoredLogs(LogStore store, TopicSettings settings) {
        this.store = store;
        this.settings = settings;
    }

    /** Opens and recovers every log found, some at a time, and says what was found. */
    public List<RecoveredPartition> recoverAll(ClusterImage image, Executor threads) throws IOException {
        return recoverAll(image, threads, new ShortageWait(ShortageWait.PAUSES_MAX));
    }

    List<RecoveredPartition> recoverAll(ClusterImage image, Executor threads, ShortageWait wait) throws IOException {
        List<CompletableFuture<RecoveredPartition>> recoveries = new ArrayList<>();
        for (StoredLog stored : list(wait)) {
            recoveries.add(CompletableFuture.supplyAsync(() -> recover(stored, image), threads));
        }
        List<RecoveredPartition> recovered = new ArrayList<>();
        for (CompletableFuture<RecoveredPartition> recovery : recoveries) {
            try {
                recovered.add(repeated(recovery.join(), image, wait));
            } catch (CompletionException death) {
                throw new IOException("recovery failed: " + death.getCause(), death);
            }
        }
        return recovered;
    }

    private List<StoredLog> list(ShortageWait wait) throws IOException {
        while (true) {
            try {
                return store.list();
            } catch (IOException failure) {
                if (!wait.pausesAfter(failure)) {
                    throw failure;
                }
            }
        }
    }

    private RecoveredPartition repeated(RecoveredPartition first, ClusterImage image, ShortageWait wait) {
        PartitionKey key = first.key();
        RecoveredPartition found = first;
        while (postponed.contains(key) && wait.pausesAfter(failed.get(key))) {
            found = recover(Objects.requireNonNull(unclaimed.get(key)), image);
        }
        return found;
    }

    private RecoveredPartition recover(StoredLog stored, ClusterImage image) {
        PartitionKey key = new PartitionKey(stored.topicId(), stored.partition());
        unclaimed.put(key, stored);
        present.add(key);
        TopicImage topic = image.topics().get(stored.topicId());
        if (topic != null) {
            knownAtIndex.put(key, image.index());
        }
        try {
            LogConfig config = topic == null ? settings.defaultLogConfig() : settings.logConfig(topic);
            OpenedLog opened = keepsCorruption
                    ? store.openKeepingCorruption(stored.topic(), stored.topicId(), stored.partition(), config)
                    : store.open(stored.topic(), stored.topicId(), stored.partition(), config);
            opened(key, opened.log());
            if (opened.damaged()) {
                LOG.warn("The log of {}-{} was corrupt: {}", stored.topic(), stored.partition(), opened.detail());
            }
            return new RecoveredPartition(key, opened.log().logEndOffset(), lastEpoch(opened.log()), opened.damaged());
        } catch (IOException failure) {
            failed.put(key, failure);
            if (Shortage.caused(failure)) {
                postponed.add(key);
            } else {
                postponed.remove(key);
                LOG.error(
                        "Failed to open the log of {}-{}: {}",
                        stored.topic(),
                        stored.partition(),
                        FileFaults.describe(failure));
            }
            return new RecoveredPartition(key, -1, -1, true);
        }
    }

    /** The partition's log: the one recovered at the start, or opened or created now. */
    PartitionLog take(PartitionKey key, TopicImage topic) throws IOException {
        unclaimed.remove(key);
        present.add(key);
        IOException failure = failed.get(key);
        if (failure != null && !postponed.contains(key)) {
            throw failure;
        }
        PartitionLog recovered = open.get(key);
        if (recovered != null) {
            return recovered;
        }
        PartitionLog log = store.open(topic.name(), key.topicId(), key.partition(), settings.logConfig(topic))
                .log();
        opened(key, log);
        return log;
    }

    /** Sets whether {@link #recoverAll} keeps the records behind corrupt batches, which are then repaired in place. */
    void keepCorruption(boolean keeps) {
        keepsCorruption = keeps;
    }

    /** The partition's log if it is open. */
    @Nullable
    PartitionLog find(PartitionKey key) {
        return open.get(key);
    }

    private void opened(PartitionKey key, PartitionLog log) {
        open.put(key, log);
        failed.remove(key);
        postponed.remove(key);
    }

    /** Whether the log could not be recovered at startup, and not for a shortage. It stays offline until the next one. */
    boolean hasFailed(PartitionKey key) {
        return failed.containsKey(key) && !postponed.contains(key);
    }

    boolean isDiskNearlyFull() {
        return store.isNearlyFull();
    }

    boolean isShortOfSpace() {
        return store.isShortOfSpace();
    }

    boolean isFullForCoordinators() {
        return store.isFullForCoordinators();
    }

    LogConfig configOf(TopicImage topic) {
        return settings.logConfig(topic);
    }

    void close(PartitionKey key, @Nullable PartitionLog log) throws IOException {
        PartitionLog closing = takeOut(key, log);
        if (closing != null) {
            closing.close();
        }
    }

    private @Nullable PartitionLog takeOut(PartitionKey key, @Nullable PartitionLog log) {
        PartitionLog known = open.remove(key);
        return log == null ? known : log;
    }

    /** Absence does not prove a deletion: a log that the image does not know is only quarantined (guard G39). */
    private static boolean isStray(ClusterImage image, PartitionKey key) {
        return !image.topics().containsKey(key.topicId());
    }

    /** A topic that is in one image and not in a later image of the same quorum was deleted in between. */
    private boolean wasDeleted(ClusterImage image, PartitionKey key) {
        Long index = knownAtIndex.get(key);
        return index != null && index < image.index() && !RecoveryGaps.separatesIndexes(index, image.index());
    }

    /** Whether this broker stores a log of the partition, assigned or not. */
    boolean has(PartitionKey key) {
        return present.contains(key);
    }

    /** Logs that no assignment has taken up. */
    List<PartitionKey> unclaimed() {
        return List.copyOf(unclaimed.keySet());
    }

    /**
     * Schedules the removal of the logs that are assigned elsewhere. One with a later leader epoch than the image's is quarantined,
     * since the metadata may have lost the change that put it here.
     */
    void noteUnclaimed(ClusterImage image, RemovedReplicas removed, long nowMs) {
        unclaimed.forEach((key, stored) -> {
            PartitionImage partition = image.partition(key);
            if (partition == null) {
                return;
            }
            PartitionLog log = open.get(key);
            int lastEpoch = log == null ? -1 : lastEpoch(log);
            boolean isEmpty = log != null && log.logStartOffset() == log.logEndOffset();
            if (lastEpoch > partition.leaderEpoch() && !isEmpty) {
                quarantine(key, stored, "is newer than the metadata that assigns it to other brokers");
            } else {
                removed.onRemoved(key, partition.leaderEpoch(), isEmpty ? Integer.MAX_VALUE : lastEpoch, nowMs);
            }
        });
    }

    /** Quarantines the log of a reassigned replica whose successors may have lost its records. */
    void quarantineRemoved(ClusterImage image, PartitionKey key) {
        quarantine(
                image, key, "was reassigned, but an unclean election may have lost its records on the other brokers");
    }

    /** Quarantines a log that would have been reset or deleted. */
    void quarantineUnconfirmed(ClusterImage image, PartitionKey key) {
        quarantine(
                image,
                key,
                "has uploaded records that the tier's store has not confirmed (run 'tidemark tier verify')");
    }

    private void quarantine(ClusterImage image, PartitionKey key, String reason) {
        String topic = Objects.requireNonNull(image.topics().get(key.topicId())).name();
        failed.remove(key);
        postponed.remove(key);
        quarantine(key, new StoredLog(topic, key.topicId(), key.partition()), reason);
    }

    /** @param log the open log; null to look it up here */
    void delete(PartitionKey key, @Nullable PartitionLog log) throws IOException {
        unclaimed.remove(key);
        failed.remove(key);
        postponed.remove(key);
        PartitionLog discarded = takeOut(key, log);
        if (discarded != null) {
            discarded.discard();
        }
        store.delete(key.topicId(), key.partition());
        present.remove(key);
    }

    /**
     * Quarantines the logs of topics that a complete image does not know. Absence alone deletes nothing: a log is
     * deleted only if its topic was still in the image at log recovery, or the image records its deletion. The operator
     * decides about the others.
     */
    public void setStraysAside(ClusterImage image) {
        Set<UUID> purged = Lifetimes.purged(image);
        for (Map.Entry<PartitionKey, StoredLog> entry : List.copyOf(unclaimed.entrySet())) {
            if (!isStray(image, entry.getKey())) {
                continue;
            }
            if (wasDeleted(image, entry.getKey())
                    || purged.contains(entry.getKey().topicId())) {
                deleteUnclaimed(entry.getKey());
            } else {
                quarantine(entry.getKey(), entry.getValue(), "belongs to no topic of the cluster");
            }
        }
        knownAtIndex.clear();
    }

    private void deleteUnclaimed(PartitionKey key) {
        try {
            delete(key, null);
            LOG.info("Deleted the log of {}: its topic was deleted", key);
        } catch (IOException failure) {
            LOG.error("Failed to delete the log of {}: {}", key, FileFaults.describe(failure));
        }
    }

    /**
     * Quarantines logs written before a quorum recovery that the image does not assign to this broker. The recovery may
     * have lost the change that put them here, so they may hold the only copy of their records.
     */
    void quarantineForgotten(ClusterImage image, Set<PartitionKey> assigned) {
        if (!RecoveryGaps.separatesIndexes(0, image.index())) {
            return;
        }
        unclaimed.forEach((key, stored) -> {
            if (!assigned.contains(key) && mayPredateRecovery(image.partition(key), open.get(key))) {
                quarantine(key, stored, "is not assigned here by the recovered quorum");
            }
        });
    }

    private static boolean mayPredateRecovery(@Nullable PartitionImage partition, @Nullable PartitionLog log) {
        return partition == null
                || log == null
                || RecoveryGaps.separatesLeaderEpochs(lastEpoch(log), partition.leaderEpoch());
    }

    private void quarantine(PartitionKey key, StoredLog stored, String reason) {
        unclaimed.remove(key);
        try {
            close(key, null);
            store.setAside(stored.topicId(), stored.partition());
            present.remove(key);
            LOG.warn(
                    "Log {}-{} of topic id {} {}; renamed to *.stray. Delete it once its records are not needed",
                    stored.topic(),
                    stored.partition(),
                    stored.topicId(),
                    reason);
        } catch (IOException failure) {
            LOG.error("Failed to quarantine the stray log of {}: {}", key, FileFaults.describe(failure));
        }
    }

    /**
     * Closes every log. The shutdown is clean only if all of them close cleanly.
     *
     * @return where each log ends; null if any log was not closed cleanly (guard G38)
     */
    public @Nullable List<RecoveredPartition> closeAll() {
        return closeAll(Runnable::run);
    }

    /** Like {@link #closeAll()}, some at a time. */
    @Nullable
    List<RecoveredPartition> closeAll(Executor threads) {
        List<CompletableFuture<Optional<RecoveredPartition>>> closing = new ArrayList<>();
        open.forEach(
                (key, log) -> closing.add(CompletableFuture.supplyAsync(() -> closeAtShutdown(key, log), threads)));
        CompletableFuture.allOf(closing.toArray(CompletableFuture[]::new)).join();
        open.clear();
        List<RecoveredPartition> ends =
                closing.stream().flatMap(each -> each.join().stream()).toList();
        return isClean(closing.size() - ends.size()) ? ends : null;
    }

    private boolean isClean(int failedToClose) {
        return failedToClose == 0 && failed.isEmpty();
    }

    private static Optional<RecoveredPartition> closeAtShutdown(PartitionKey key, PartitionLog log) {
        try {
            RecoveredPartition end = new RecoveredPartition(key, log.logEndOffset(), lastEpoch(log), false);
            log.close();
            return Optional.of(end);
        } catch (IOException failure) {
            LOG.error("Failed to close the log of {}: {}", key, failure.getMessage());
            return Optional.empty();
        }
    }

    private static int lastEpoch(PartitionLog log) {
        List<EpochStart> epochs = log.epochs();
        return epochs.isEmpty() ? -1 : epochs.get(epochs.size() - 1).leaderEpoch();
    }
}
