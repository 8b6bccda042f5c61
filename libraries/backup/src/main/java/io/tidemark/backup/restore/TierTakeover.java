// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import com.google.protobuf.ByteString;
import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.restore.plan.BackupContents;
import io.tidemark.backup.restore.plan.Destination;
import io.tidemark.backup.restore.plan.LogRange;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.restore.plan.TargetState;
import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.TierClient;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TakeOverTierRequest;
import io.tidemark.v1.TierOffer;
import io.tidemark.v1.TierRange;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TopicDescription;
import io.tidemark.warning.WarningCode;
import io.tidemark.wire.RetractionParts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The part of a restore that is taken over from a lost cluster's tiered storage instead of being copied. A partition's objects are
 * used only if their last batch is the backup's; otherwise the whole partition is copied. It can begin later than in the
 * backup; see {@link LaterStarts}.
 */
final class TierTakeover {
    private static final int WARNINGS_MAX = 20;
    private static final long SETTLE_TIMEOUT_MS = 60_000;
    private static final long SETTLE_PAUSE_NANOS = 20_000_000;

    private final RestoreTarget target;
    private final List<PlanWarning> warnings = new ArrayList<>();

    /** By timeline id: the checked offers, and the rows of partitions that an earlier attempt has adopted. */
    private final Map<Integer, TierOffer> offers = new HashMap<>();

    private final Map<Integer, TierRecord> adopted = new HashMap<>();
    private final Map<UUID, List<Retraction>> retractions = new HashMap<>();
    private final LaterStarts laterStarts = new LaterStarts();
    private final boolean isOldClusterStopped;
    private long bytes;

    /** A resumed restore keeps what it has adopted, with or without the flag. */
    TierTakeover(RestoreTarget target, TargetState state, RestorePlan plan, boolean isOldClusterStopped) {
        this.isOldClusterStopped = isOldClusterStopped;
        this.target = target;
        Map<UUID, TopicDescription> existing = new HashMap<>();
        state.topics().forEach(topic -> existing.put(TopicIds.of(topic.getTopicId()), topic));
        for (TopicPlan topic : plan.pending()) {
            existing
                    .getOrDefault(topic.destination().topicId(), TopicDescription.getDefaultInstance())
                    .getTiersList()
                    .stream()
                    .filter(row -> row.getAdoptedEndOffset() > 0
                            && row.getPartition() < topic.partitions().size())
                    .forEach(row -> adopted.put(
                            topic.partitions().get(row.getPartition()).timelineId(), row));
        }
        bytes = adopted.values().stream()
                .mapToLong(row -> row.getContent().getSizeBytes())
                .sum();
    }

    /** Asks what the store has, and compares it with the backup. Changes nothing. */
    void plan(RestorePlan plan, BackupContents backup, Supplier<Optional<String>> whyItMayRun) {
        Map<Integer, String> names = new TreeMap<>();
        Map<Integer, String> obstacles = new TreeMap<>();
        for (TopicPlan topic : plan.pending()) {
            if (!Boolean.parseBoolean(topic.configs().get("remote.storage.enable"))) {
                continue;
            }
            TopicSettings restored = backup.catalog()
                    .topic(topic.sourceId())
                    .orElseThrow()
                    .versionAt(plan.timeMs())
                    .settings();
            List<TierRange> wanted = ranges(
                    topic,
                    range -> !adopted.containsKey(range.timelineId()) && range.startOffset() < range.endOffset(),
                    LogRange::endOffset);
            ask(topic, ByteString.EMPTY, wanted).forEach((partition, offer) -> {
                int timelineId = topic.partitions().get(partition).timelineId();
                retractions.merge(topic.sourceId(), offer.getRetractionsList(), RetractionParts::merge);
                names.put(timelineId, topic.sourceName() + "-" + partition);
                String obstacle = obstacle(topic, partition, offer, restored);
                if (obstacle.isEmpty()) {
                    offers.put(timelineId, offer);
                } else {
                    obstacles.put(timelineId, obstacle);
                }
            });
        }
        for (int timelineId : differing(backup)) {
            offers.remove(timelineId);
            obstacles.put(timelineId, "the last batch in the store is not the one in the backup");
        }
        obstacles.entrySet().stream()
                .limit(WARNINGS_MAX)
                .forEach(each -> warnings.add(WarningCode.TIER_NOT_USED.of(
                        Objects.requireNonNull(names.get(each.getKey())),
                        "Partition " + names.get(each.getKey()) + " is copied from the backup, because "
                                + each.getValue() + ".")));
        if (obstacles.size() > WARNINGS_MAX) {
            warnings.add(
                    WarningCode.TIER_NOT_USED.of("So are " + (obstacles.size() - WARNINGS_MAX) + " more partitions."));
        }
        if (!offers.isEmpty()) {
            whyItMayRun.get().ifPresent(reason -> {
                offers.clear();
                warnings.add(WarningCode.TIER_NOT_USED.of(
                        "The records are copied from the backup, because " + reason + "."));
            });
        }
        warnings.add(WarningCode.TIER_TAKEOVER.of(summary()));
    }

    private String obstacle(TopicPlan topic, int partition, TierOffer offer, TopicSettings restored) {
        LogRange range = topic.partitions().get(partition);
        if (offer.getStartOffset() <= range.startOffset()) {
            return offer.getObstacle();
        }
        if (!LaterStarts.haveExpired(offer, restored)) {
            return "the store has deleted its records below offset " + offer.getStartOffset()
                    + ", and does not record that they had expired";
        }
        Destination destination = topic.destination();
        UUID resumed = destination.topicId();
        boolean hasRecords = resumed != null
                && Await.result(target.importedEnd(new TransferPartition(
                                destination.workingName(), TopicIds.bytes(resumed), partition, destination.owner())))
                        > 0;
        return hasRecords ? "an earlier attempt has begun to copy it" : "";
    }

    /** The plan with the warnings and group offsets that follow from what is taken over. */
    RestorePlan complete(RestorePlan plan) {
        for (TopicPlan topic : plan.pending()) {
            for (int partition = 0; partition < topic.partitions().size(); partition++) {
                LogRange range = topic.partitions().get(partition);
                TierRecord row = adopted.get(range.timelineId());
                long startOffset = row != null
                        ? row.getContent().getStartOffset()
                        : offers.getOrDefault(range.timelineId(), TierOffer.getDefaultInstance())
                                .getStartOffset();
                if (startOffset > range.startOffset()) {
                    laterStarts.add(topic, partition, startOffset);
                }
            }
        }
        SortedMap<String, SortedMap<TopicPartition, OffsetAndMetadata>> groups = laterStarts.raise(plan);
        return new RestorePlan(
                plan.timeMs(),
                plan.topics(),
                groups,
                plan.refusals(),
                Stream.of(plan.findings(), warnings, laterStarts.warnings())
                        .flatMap(List::stream)
                        .toList(),
                plan.shareStates(),
                plan.groupConfigs());
    }

    private String summary() {
        if (offers.isEmpty()) {
            return "Nothing " + (adopted.isEmpty() ? "" : "more ") + "can be taken from the tier.";
        }
        long offeredBytes =
                offers.values().stream().mapToLong(TierOffer::getSizeBytes).sum();
        return "This cluster takes over " + (offeredBytes >> 20) + " MiB of " + offers.size()
                + " partitions in the tier"
                + (offers.values().stream().allMatch(TierOffer::getKeepsObjects)
                        ? ". It deletes none of those objects until you confirm that the old cluster is gone permanently:"
                                + " pass --old-cluster-stopped, or later remove the object that 'tidemark doctor' names."
                        : ", and deletes those objects with their topics. If the old cluster still runs, it loses them:"
                                + " use 'tidemark tier mount' or a restore without --from-tier instead.");
    }

    private Set<Integer> differing(BackupContents backup) {
        Set<Integer> unmatched = new TreeSet<>(offers.keySet());
        backup.read(backup.packs(), this::hasLastBatch, (chunk, batches) -> {
            TierOffer offer = Objects.requireNonNull(offers.get(chunk.timelineId()));
            if (batches.stream()
                    .map(ArrivedBatch::batch)
                    .anyMatch(batch -> RecordBatch.baseOffset(batch) == offer.getLastBatchOffset()
                            && TierClient.digest(batch).equals(offer.getLastBatchSha256()))) {
                unmatched.remove(chunk.timelineId());
            }
        });
        return unmatched;
    }

    private boolean hasLastBatch(Chunk chunk) {
        TierOffer offer = offers.get(chunk.timelineId());
        return offer != null
                && chunk.startOffset() <= offer.getLastBatchOffset()
                && offer.getLastBatchOffset() < chunk.endOffset();
    }

    /** Those that the store had of a source topic when the restore was planned. They can be newer than the backup's. */
    List<Retraction> retractions(UUID sourceId) {
        return retractions.getOrDefault(sourceId, List.of());
    }

    /** The size of what has been adopted so far. */
    long bytes() {
        return bytes;
    }

    /** Adopts the offers for a topic's empty partitions. {@code copies} are by partition number. */
    void adopt(TopicPlan topic, ByteString topicId, List<PartitionCopy> copies) {
        Set<Integer> empty = new HashSet<>();
        for (PartitionCopy copy : copies) {
            TierRecord row = adopted.get(copy.range.timelineId());
            if (row != null) {
                settle(copy, row.getContent().getStartOffset(), row.getAdoptedEndOffset());
            } else if (offers.containsKey(copy.range.timelineId())
                    && Await.result(target.importedEnd(copy.partition)) == 0) {
                empty.add(copy.range.timelineId());
            }
        }
        List<TierRange> wanted =
                ranges(topic, range -> empty.contains(range.timelineId()), range -> Objects.requireNonNull(
                                offers.get(range.timelineId()))
                        .getEndOffset());
        ask(topic, topicId, wanted).forEach((partition, taken) -> {
            PartitionCopy copy = copies.get(partition);
            TierOffer checked = Objects.requireNonNull(offers.get(copy.range.timelineId()));
            if (!taken.getLastBatchSha256().equals(checked.getLastBatchSha256())
                    || taken.getStartOffset() > Math.max(checked.getStartOffset(), copy.range.startOffset())) {
                throw new BackupException(
                        BackupException.Kind.REFUSED,
                        List.of(WarningCode.TIER_CHANGED.of(
                                copy.partition.toString(),
                                "The tier of " + copy.partition + " has changed since the restore was planned"
                                        + (taken.getObstacle().isEmpty()
                                                ? ". Delete the topic and restore again."
                                                : ": " + taken.getObstacle() + ". Repeat the command."))),
                        null);
            }
            bytes += taken.getSizeBytes();
            settle(copy, taken.getStartOffset(), taken.getEndOffset());
        });
    }

    /** Waits until the partition's leader has moved its log to the adopted end. */
    private void settle(PartitionCopy copy, long startOffset, long endOffset) {
        long deadlineMs = MonotonicClock.nowMs() + SETTLE_TIMEOUT_MS;
        while (Await.result(target.importedEnd(copy.partition)) < endOffset) {
            if (MonotonicClock.nowMs() > deadlineMs || Thread.currentThread().isInterrupted()) {
                throw new TidemarkException(
                        ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT,
                        "the leader of " + copy.partition + " has not reached the adopted offset " + endOffset,
                        Outcome.UNKNOWN);
            }
            LockSupport.parkNanos(SETTLE_PAUSE_NANOS);
        }
        copy.adopted(startOffset, endOffset);
    }

    private static List<TierRange> ranges(TopicPlan topic, Predicate<LogRange> filter, ToLongFunction<LogRange> end) {
        List<TierRange> ranges = new ArrayList<>();
        for (int partition = 0; partition < topic.partitions().size(); partition++) {
            LogRange range = topic.partitions().get(partition);
            if (filter.test(range)) {
                ranges.add(TierRange.newBuilder()
                        .setPartition(partition)
                        .setStartOffset(range.startOffset())
                        .setEndOffset(end.applyAsLong(range))
                        .setAllowLaterStart(true)
                        .setUntilMs(range.untilMs())
                        .setMaxTimestampMs(range.maxTimestampMs())
                        .build());
            }
        }
        return ranges;
    }

    /** The responses by partition number. */
    private Map<Integer, TierOffer> ask(TopicPlan topic, ByteString topicId, List<TierRange> ranges) {
        Map<Integer, TierOffer> found = new TreeMap<>();
        for (List<TierRange> slice : Restore.slices(ranges, TierClient.RANGES_MAX)) {
            Iterator<TierOffer> responses = target.takeOverTier(TakeOverTierRequest.newBuilder()
                            .setTopicId(topicId)
                            .setSourceTopicId(TopicIds.bytes(topic.sourceId()))
                            .addAllRanges(slice)
                            .setOldClusterStopped(isOldClusterStopped)
                            .build())
                    .iterator();
            slice.forEach(range -> found.put(range.getPartition(), responses.next()));
        }
        return found;
    }
}
