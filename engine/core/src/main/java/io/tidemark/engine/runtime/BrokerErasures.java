// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.runtime.tier.TierService;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Erasures;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.PurgedCopy;
import io.tidemark.v1.Retraction;
import io.tidemark.wire.ErasedCopies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** Has a broker's replicas carry out erasures, removes the other copies on its disk, and reports to the controller. One thread. */
final class BrokerErasures {
    static final long CHECK_MS = 500;

    /** A confirmed erasure is checked only for a log that was opened since, which may be from an old volume. */
    private static final int CHECKS_PER_RECHECK = 600;

    /** A clean report is repeated, because the broker that the controller waits for may be unregistered. */
    private static final int CHECKS_PER_REPORT = 60;

    private static final int REPORTS_MAX = 200;
    private static final long REPORT_TIMEOUT_MS = 5_000;

    private static final PurgedCopy GONE = PurgedCopy.newBuilder().setGone(true).build();

    private final int brokerId;
    private final MetadataClient metadata;
    private final PartitionDirectory directory;
    private final LogStore store;
    private final TierService tiers;
    private final Executor cleaner;
    private final Housekeeping housekeeping;
    private final Map<PartitionKey, ReplicaErasure> replicas = new ConcurrentHashMap<>();
    private final Map<PartitionKey, ReplicaErasure.Progress> progress = new ConcurrentHashMap<>();
    private final Map<UUID, Wipe> wipes = new HashMap<>();
    private Map<String, Retraction> table = new TreeMap<>();
    private Map<UUID, List<Retraction>> erasures = new TreeMap<>();
    private int checks;
    private volatile boolean isReporting;

    /** A wipe of the journal that began after the logs were clean. */
    private record Wipe(long layout, BooleanSupplier isDone) {}

    BrokerErasures(
            int brokerId,
            MetadataClient metadata,
            PartitionDirectory directory,
            LogStore store,
            Executor cleaner,
            Housekeeping housekeeping) {
        this.housekeeping = housekeeping;
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.directory = directory;
        this.store = store;
        this.tiers = directory.part(TierService.class);
        this.cleaner = cleaner;
    }

    @SuppressWarnings("ReferenceEquality") // Images share a table until it changes.
    void check() {
        ClusterImage image = metadata.image();
        if (image.rows(Retractions.TABLE) != table) {
            table = image.rows(Retractions.TABLE);
            erasures = Erasures.byTopic(image);
            replicas.keySet().removeIf(key -> !erasures.containsKey(key.topicId()));
            progress.keySet().removeIf(key -> !erasures.containsKey(key.topicId()));
            wipes.keySet().retainAll(erasures.keySet());
        }
        boolean rechecks = ++checks % CHECKS_PER_RECHECK == 0;
        List<BackupCommands.Result> reports = new ArrayList<>();
        erasures.forEach((topicId, rows) -> {
            TopicImage topic = image.topics().get(topicId);
            BackupStatus status =
                    image.rows(BackupCommands.TABLE).getOrDefault(topicId, BackupStatus.getDefaultInstance());
            ErasedCopy all = ErasedCopies.named(status, ErasedCopies.REPLICAS);
            boolean isConfirmed = all.getErasedUntilMs() >= Erasures.lastMs(rows);
            if (topic == null || topic.isDeleted() || (isConfirmed && !rechecks)) {
                return;
            }
            ReplicaErasure.Work work = new ReplicaErasure.Work(
                    rows,
                    Erasures.layout(topic, rows),
                    isConfirmed,
                    all.getHurried(),
                    new UnseenRecords.Searches(
                            brokerId,
                            topic,
                            Erasures.searchesAfter(rows, all.getErasedUntilMs()),
                            housekeeping.compaction(topic, all.getHurried())));
            ErasedCopy.Builder report = checkReplicas(topic, work);
            if (!isConfirmed) {
                ErasedCopy whole = withOtherFiles(topicId, work, report);
                if (!whole.equals(ErasedCopies.named(status, whole.getName())) || checks % CHECKS_PER_REPORT == 0) {
                    reports.add(BackupCommands.Result.of(topicId, whole));
                }
            }
        });
        submit(reports);
    }

    private ErasedCopy.Builder checkReplicas(TopicImage topic, ReplicaErasure.Work work) {
        ErasedCopy.Builder report =
                ErasedCopy.newBuilder().setName(ErasedCopies.BROKER + brokerId).setLayout(work.layout());
        int number = 0;
        for (PartitionImage partition : topic.partitions()) {
            PartitionKey key = new PartitionKey(topic.topicId(), number++);
            if (!partition.replicas().contains(brokerId)) {
                replicas.remove(key);
                continue;
            }
            ReplicaErasure.Progress last = progress.get(key);
            String label = "partition " + key.partition() + ": ";
            if (last == null || last.layout() != work.layout() || last.leaderEpoch() != partition.leaderEpoch()) {
                report.setReason(label + "its log has not been checked yet");
            } else {
                report.setTierKeepsVersions(report.getTierKeepsVersions() || last.keepsVersions())
                        .setReason(last.reason().isEmpty() ? report.getReason() : label + last.reason())
                        .setTierReason(
                                last.tierReason().isEmpty() ? report.getTierReason() : label + last.tierReason());
            }
            directory.shardFor(key).deliver(key, (host, nowMs) -> progress.put(key, of(host).check(host, work, nowMs)));
        }
        return report;
    }

    private ReplicaErasure of(PartitionHost host) {
        return replicas.compute(
                host.key,
                (key, known) -> known != null && known.log.equals(host.log())
                        ? known
                        : new ReplicaErasure(host.log(), cleaner, tiers));
    }

    private ErasedCopy withOtherFiles(UUID topicId, ReplicaErasure.Work work, ErasedCopy.Builder report) {
        if (report.getReason().isEmpty()) {
            report.setReason(otherFiles(topicId, work));
        }
        return report.setReason(shortened(report.getReason()))
                .setTierReason(shortened(report.getTierReason()))
                .build();
    }

    private String otherFiles(UUID topicId, ReplicaErasure.Work work) {
        try {
            // A start opens every stored log, also that of a replica which was removed meanwhile.
            String left = store.deleteRemnants(
                    topicId,
                    Erasures.lastMs(work.rows()),
                    partition -> replicas.containsKey(new PartitionKey(topicId, partition)));
            if (!left.isEmpty()) {
                return left
                        + " may have the records. A removed replica goes by itself; delete a quarantined file once its"
                        + " partition is complete";
            }
            ClusterImage image = metadata.image();
            String unknown = store.findUnknown(id -> image.topics().containsKey(id)
                    || !image.rows(BackupCommands.PURGED).getOrDefault(id, GONE).getGone());
            if (!unknown.isEmpty()) {
                return unknown
                        + " belongs to no topic that the cluster knows, so it may be a copy; delete it, or move it"
                        + " away if 'tidemark log dump' shows other records";
            }
        } catch (IOException failed) {
            return "its log directories cannot be searched: " + failed;
        }
        Wipe wipe = wipes.compute(
                topicId,
                (same, known) -> known != null && known.layout == work.layout()
                        ? known
                        : new Wipe(work.layout(), store.wipeJournal()));
        return wipe.isDone.getAsBoolean()
                ? ""
                : "its journal is being overwritten; if that has failed, restart the node";
    }

    private static String shortened(String reason) {
        return reason.substring(0, Math.min(reason.length(), ErasedCopies.REASON_MAX_CHARS));
    }

    private void submit(List<BackupCommands.Result> reports) {
        if (!reports.isEmpty() && !isReporting) {
            isReporting = true;
            var unused = metadata.submit(
                            new BackupCommands.RecordBackups(
                                    List.copyOf(reports.subList(0, Math.min(REPORTS_MAX, reports.size())))),
                            REPORT_TIMEOUT_MS)
                    .whenComplete((answer, failure) -> isReporting = false);
        }
    }
}
