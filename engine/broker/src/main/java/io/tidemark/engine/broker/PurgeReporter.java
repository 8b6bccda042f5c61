// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.engine.runtime.PartitionEngine;
import io.tidemark.engine.runtime.tier.TierService;
import io.tidemark.engine.tier.TierException;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.PurgedCopy;
import io.tidemark.wire.ErasedCopies;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes what is left of the topics in {@link BackupCommands#PURGED}, and tells the controller. Has its own thread, since a disk can hang. */
final class PurgeReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PurgeReporter.class);
    private static final long TICK_MS = 500;
    private static final long TIMEOUT_MS = 5_000;

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new NamedThreads("tidemark-purge-report"));
    private final int brokerId;
    private final MetadataClient metadata;
    private final LogStore store;
    private final TierService tiers;

    /** The wipes of the journal that began after a topic's logs were gone. */
    private final Map<UUID, BooleanSupplier> wipes = new HashMap<>();

    private final Set<UUID> warned = new HashSet<>();

    PurgeReporter(int brokerId, BrokerRole.Parts parts, PartitionEngine engine) {
        this.brokerId = brokerId;
        this.metadata = parts.metadata();
        this.store = parts.store();
        this.tiers = engine.directory().part(TierService.class);
    }

    void start() {
        Future<?> unused = thread.scheduleWithFixedDelay(this::tick, TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        ClusterImage image = metadata.image();
        Map<UUID, PurgedCopy> purged = image.rows(BackupCommands.PURGED);
        wipes.keySet().retainAll(purged.keySet());
        warned.retainAll(purged.keySet());
        for (PurgedCopy copy : purged.values()) {
            UUID topicId = Uuids.of(copy.getTopicId());
            try {
                if (isDue(image, copy) && isGone(image, topicId)) {
                    report(topicId, copy.getTiered() && tiers.attached().store().keepsVersions());
                }
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
                return;
            } catch (IOException | TierException | ExecutionException | RuntimeException failed) {
                if (warned.add(topicId)) {
                    LOG.warn("Failed to confirm the purge of {}; retrying: {}", copy.getTopic(), failed.toString());
                }
            }
        }
    }

    /** A report is repeated if the last broker that the controller has waited for was unregistered. */
    private boolean isDue(ClusterImage image, PurgedCopy copy) {
        List<Integer> clean = copy.getCleanBrokerIdsList();
        return image.brokers().containsKey(brokerId)
                && (!clean.contains(brokerId)
                        || (clean.containsAll(image.brokers().keySet()) && !copy.getTierKeepsVersions()));
    }

    /** A row of the tier outlives its topic until the objects are deleted. */
    private boolean isGone(ClusterImage image, UUID topicId) throws IOException {
        return store.deleteRemnants(topicId, Long.MAX_VALUE, partition -> false).isEmpty()
                && wipes.computeIfAbsent(topicId, same -> store.wipeJournal()).getAsBoolean()
                && Tiers.rowsOf(image.rows(Tiers.TABLE), topicId).isEmpty();
    }

    private void report(UUID topicId, boolean tierKeepsVersions) throws InterruptedException, ExecutionException {
        ErasedCopy report = ErasedCopy.newBuilder()
                .setName(ErasedCopies.BROKER + brokerId)
                .setTierKeepsVersions(tierKeepsVersions)
                .build();
        var unused = metadata.submit(
                        new BackupCommands.RecordBackups(List.of(BackupCommands.Result.of(topicId, report))),
                        TIMEOUT_MS)
                .toCompletableFuture()
                .get();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
