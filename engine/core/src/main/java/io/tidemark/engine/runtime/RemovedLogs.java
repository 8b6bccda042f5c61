// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.Shortage;
import io.tidemark.engine.replication.PartitionReplica;
import io.tidemark.engine.replication.ReplicationConfig;
import io.tidemark.engine.runtime.replica.LogRepairs.Remaining;
import io.tidemark.engine.runtime.replica.RemovedReplicas;
import io.tidemark.engine.runtime.tier.TierService;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.RemovedTierReplica;
import io.tidemark.v1.TierRecord;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the logs of the replicas that a reassignment has taken away, once an in-sync replica says that it knows of no corruption. Until
 * then, that replica can repair its log from them. A tiered one also passes {@link LocalDeletion}, because its
 * successors have copied only what is not uploaded. Its objects are read in full at once, since the broker may be about to stop
 * permanently, and their footers again before the deletion. Thread-safe; a log is used only in its partition's tasks.
 */
final class RemovedLogs {
    private static final Logger LOG = LoggerFactory.getLogger(RemovedLogs.class);
    private static final int REPORTED_MAX = 1_000;
    private static final long LAST_PASS_MS = RemovedReplicas.DELAY_MS - 10_000;

    private final Map<PartitionKey, Tiered> tiered = new ConcurrentHashMap<>();
    private final Map<PartitionKey, Remaining> remaining = new ConcurrentHashMap<>();
    private final Set<PartitionKey> asking = ConcurrentHashMap.newKeySet();
    private final RemovedReplicas removed;
    private final Map<PartitionKey, Assigned> assignments;
    private final HostPorts ports;
    private final StoredLogs logs;
    private final KeyedTasks tasks;
    private final Clock clock;
    private final Function<TopicImage, ReplicationConfig> configs;
    private volatile @Nullable TierService tiers;

    RemovedLogs(
            PartitionDirectory.Lifetime lifetime,
            Map<PartitionKey, Assigned> assignments,
            HostPorts ports,
            StoredLogs logs,
            KeyedTasks tasks,
            Function<TopicImage, ReplicationConfig> configs) {
        this.removed = lifetime.removed();
        this.clock = lifetime.clock();
        this.assignments = assignments;
        this.ports = ports;
        this.logs = logs;
        this.tasks = tasks;
        this.configs = configs;
    }

    void useTiers(TierService service) {
        tiers = service;
        service.useRemovedReplicas(this::unconfirmed);
    }

    /** The closing of the log is among the partition's tasks already. */
    void onRemoved(PartitionKey key, int leaderEpoch, int heldInEpoch) {
        removed.onRemoved(key, leaderEpoch, heldInEpoch, clock.monotonicMs());
        checkTier(key, 0);
    }

    void noteUnclaimed(ClusterImage image) {
        long nowMs = clock.monotonicMs();
        logs.noteUnclaimed(image, removed, nowMs);
        // Until its first check, such a log is only reported.
        removed.forEach(nowMs, (key, ageMs) -> track(key));
    }

    /** The partition is assigned to this broker again, or was deleted. */
    void forget(PartitionKey key) {
        removed.forget(key);
        tiered.remove(key);
        remaining.remove(key);
    }

    /** Deletes the logs for which the image still shows the removal, and another copy. */
    void deleteDue(ClusterImage image) {
        long nowMs = clock.monotonicMs();
        for (PartitionKey key : removed.takeDoubtful(image, nowMs)) {
            tasks.run(key, () -> {
                if (!assignments.containsKey(key)) {
                    logs.quarantineRemoved(image, key);
                    ports.highWatermarks().forget(key);
                }
            });
        }
        for (PartitionKey key : removed.takeDue(image, nowMs, due -> isUnneeded(image, due))) {
            tasks.run(key, () -> delete(key));
        }
        tiered.keySet().removeIf(key -> !removed.has(key) || Tiers.of(image, key) == null);
        remaining.keySet().removeIf(key -> !removed.has(key));
        removed.forEach(nowMs, (key, ageMs) -> {
            checkTier(key, ageMs);
            if (ageMs >= LAST_PASS_MS) {
                askRemaining(image, key);
            }
        });
    }

    private void askRemaining(ClusterImage image, PartitionKey key) {
        if (asking.add(key)) {
            var unused = ports.damaged().repairs().askRemaining(image, key).whenComplete((found, failure) -> {
                Remaining last = remaining.put(key, failure == null ? found : Remaining.UNKNOWN);
                asking.remove(key);
                if (found == Remaining.CORRUPT && last != found) {
                    tasks.run(key, () -> openForRepairs(key));
                }
            });
        }
    }

    private void openForRepairs(PartitionKey key) {
        TopicImage topic = ports.image().get().topics().get(key.topicId());
        if (topic == null || !removed.has(key) || !logs.has(key)) {
            return;
        }
        LOG.warn(
                "Keeping the log of the removed replica {}-{}, because the remaining replicas are corrupt",
                topic.name(),
                key.partition());
        try {
            logs.take(key, topic).rest();
        } catch (IOException failed) {
            LOG.warn("Failed to read the log of the removed replica {}", key, failed);
        }
    }

    /** In a task of the partition. */
    void delete(PartitionKey key) {
        if (assignments.containsKey(key)) {
            return;
        }
        try {
            logs.delete(key, null);
            ports.highWatermarks().forget(key);
            LOG.info("Deleted the log of {}: the partition is no longer assigned to this broker", key);
        } catch (IOException failed) {
            LOG.error("Failed to delete the log of {}: {}", key, failed.getMessage());
        }
    }

    private boolean isUnneeded(ClusterImage image, PartitionKey key) {
        if (ports.damaged().repairs().isEnabled() && remaining.get(key) != Remaining.INTACT) {
            return false;
        }
        Tiered log = tiered.get(key);
        return tiers == null || Tiers.of(image, key) == null || (log != null && log.mayDelete);
    }

    private @Nullable Tiered track(PartitionKey key) {
        TierService service = tiers;
        return service == null || Tiers.of(ports.image().get(), key) == null
                ? null
                : tiered.computeIfAbsent(key, same -> new Tiered(key, service));
    }

    private void checkTier(PartitionKey key, long ageMs) {
        Tiered log = track(key);
        if (log != null) {
            log.run(nowMs -> log.isDue = ageMs >= LAST_PASS_MS);
        }
    }

    /** The logs that may have the only copy of uploaded records. */
    private List<RemovedTierReplica> unconfirmed() {
        return tiered.values().stream()
                .filter(log -> !log.isConfirmed)
                .limit(REPORTED_MAX)
                .map(log -> log.description)
                .toList();
    }

    private final class Tiered {
        final PartitionKey key;
        final TierService service;
        volatile RemovedTierReplica description;
        volatile boolean isConfirmed;
        volatile boolean mayDelete;
        boolean isDue;
        private boolean isLastPass;
        private @Nullable LocalDeletion deletion;

        Tiered(PartitionKey key, TierService service) {
            this.service = service;
            this.key = key;
            TopicImage topic = ports.image().get().topics().get(key.topicId());
            this.description = RemovedTierReplica.newBuilder()
                    .setTopic(topic == null ? "" : topic.name())
                    .setPartition(key.partition())
                    .build();
        }

        void run(LongConsumer task) {
            tasks.run(key, () -> {
                if (equals(tiered.get(key)) && removed.has(key)) {
                    task.accept(clock.monotonicMs());
                    advance(ports.image().get());
                }
            });
        }

        private void advance(ClusterImage current) {
            TierRecord row = Tiers.of(current, key);
            TopicImage topic = current.topics().get(key.topicId());
            if (row == null || topic == null || mayDelete) {
                return;
            }
            try {
                if (row.getClosed() || !logs.has(key)) {
                    isConfirmed = true;
                    mayDelete = isDue;
                } else {
                    release(deletion == null ? open(topic) : deletion, row, topic, current);
                }
            } catch (IOException | RuntimeException failed) {
                if (!Shortage.caused(failed)) {
                    LOG.warn("Failed to read the log of the removed replica {}", key, failed);
                    quarantine(current);
                }
            }
        }

        private void release(LocalDeletion checks, TierRecord row, TopicImage topic, ClusterImage current) {
            if (isConfirmed && isDue && !isLastPass) {
                isLastPass = true;
                checks.restartRelease();
            }
            long nowMs = clock.monotonicMs();
            LocalDeletion.Verdict verdict =
                    checks.release(row, topic, row.getContent().getEndOffset(), !isLastPass, nowMs);
            checks.repair().check(row, topic, nowMs);
            description = description.toBuilder()
                    .setError(checks.error())
                    .setStoreUnavailable(checks.isStoreUnavailable())
                    .build();
            isConfirmed = verdict == LocalDeletion.Verdict.DELETE;
            mayDelete = isConfirmed && isLastPass;
            if (verdict == LocalDeletion.Verdict.QUARANTINE) {
                quarantine(current);
            }
        }

        private void quarantine(ClusterImage current) {
            logs.quarantineUnconfirmed(current, key);
            ports.highWatermarks().forget(key);
            forget(key);
        }

        private LocalDeletion open(TopicImage topic) throws IOException {
            PartitionLog log = logs.take(key, topic);
            ReplicationConfig config = configs.apply(topic);
            ProducerFold producers = new ProducerFold(config.producerExpiryMs(), clock.wallMs());
            PartitionReplica replica = new PartitionReplica(LogRecovery.recover(log, 0, producers), config);
            log.rest();
            description = description.toBuilder()
                    .setStartOffset(log.logStartOffset())
                    .setEndOffset(log.logEndOffset())
                    .build();
            LocalCopy copy = new LocalCopy(
                    key, () -> topic.name() + "-" + key.partition(), replica, log, ports.image(), this::run);
            LocalDeletion opened = new LocalDeletion(copy, service, clock::wallMs, result -> {});
            deletion = opened;
            return opened;
        }
    }
}
