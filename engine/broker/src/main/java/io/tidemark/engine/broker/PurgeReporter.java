// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.engine.runtime.PartitionEngine;
import io.tidemark.engine.runtime.tier.TierService;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.engine.tier.TierStore;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.PurgedCopy;
import io.tidemark.wire.ErasedCopies;
import java.io.IOException;
import java.util.ArrayList;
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

/** Removes what is left of the purged topics that lack an erasure, and tells the controller. Has its own thread, since a disk can hang. */
final class PurgeReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PurgeReporter.class);
    private static final long TICK_MS = 500;
    private static final long TIMEOUT_MS = 5_000;
    private static final int REPORTS_MAX = 200;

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
        List<BackupCommands.Result> reports = new ArrayList<>();
        for (PurgedCopy copy : purged.values()) {
            UUID topicId = Uuids.of(copy.getTopicId());
            try {
                if (reports.size() < REPORTS_MAX && isDue(image, copy) && isGone(image, topicId)) {
                    reports.add(BackupCommands.Result.of(topicId, report(image, copy)));
                }
            } catch (IOException | TierException | RuntimeException failed) {
                if (warned.add(topicId)) {
                    LOG.warn("Failed to confirm the purge of {}; retrying: {}", copy.getTopic(), failed.toString());
                }
            }
        }
        if (!reports.isEmpty()) {
            submit(reports);
        }
    }

    /** A report is repeated if the last broker that the controller has waited for was unregistered. */
    private boolean isDue(ClusterImage image, PurgedCopy copy) {
        List<Integer> clean = copy.getCleanBrokerIdsList();
        return copy.getOriginalIdsCount() > 0
                && image.brokers().containsKey(brokerId)
                && (!clean.contains(brokerId)
                        || (clean.containsAll(image.brokers().keySet()) && !ErasedCopies.isKeptInStore(copy)));
    }

    /** A row of the tier outlives its topic until the objects are deleted. */
    private boolean isGone(ClusterImage image, UUID topicId) throws IOException {
        return store.deleteRemnants(topicId, Long.MAX_VALUE, partition -> false).isEmpty()
                && wipes.computeIfAbsent(topicId, same -> store.wipeJournal()).getAsBoolean()
                && Tiers.rowsOf(image.rows(Tiers.TABLE), topicId).isEmpty();
    }

    private ErasedCopy report(ClusterImage image, PurgedCopy copy) throws TierException {
        ErasedCopy.Builder report = ErasedCopy.newBuilder().setName(ErasedCopies.BROKER + brokerId);
        if (copy.getTiered()) {
            TierStore objects = tiers.attached().store();
            objects.deleteUnfinished();
            report.setTierKeepsVersions(
                    objects.mayHaveVersions(TierKey.prefix(Tiers.id(image), Uuids.of(copy.getTopicId()))));
        }
        return report.build();
    }

    private void submit(List<BackupCommands.Result> reports) {
        try {
            var unused = metadata.submit(new BackupCommands.RecordBackups(reports), TIMEOUT_MS)
                    .toCompletableFuture()
                    .get();
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | RuntimeException failed) {
            LOG.debug("Failed to report purged topics; retrying: {}", failed.toString());
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
