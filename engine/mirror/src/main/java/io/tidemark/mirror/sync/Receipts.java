// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.MirrorPartitionState;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorReceipt;
import io.tidemark.wire.ErasedCopies;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Decides when a link reports its recovery points to the source, for {@code tidemark doctor} there. Not thread-safe. */
public final class Receipts {
    /** Each report is an entry in the source's metadata log. */
    static final long INTERVAL_MS = 60_000;

    private final MirrorReceipt sender;
    private final Set<UUID> reported = new HashSet<>();
    private final Map<UUID, ErasedCopy> confirmed = new HashMap<>();
    private long intervalStartMs;

    /** For the named link of the target cluster {@code clusterId}. */
    public Receipts(String clusterId, String linkName) {
        this.sender = MirrorReceipt.newBuilder()
                .setClusterId(clusterId)
                .setLink(linkName)
                .setHidesRetractions(true)
                .build();
    }

    /** Returns a receipt for each source topic whose partitions are all being copied, once per interval. */
    public List<BackupStatus> due(List<SourceTopic> topics, List<MirrorPartitionStatus> partitions, long nowMs) {
        if (nowMs < intervalStartMs || nowMs - intervalStartMs >= INTERVAL_MS) {
            intervalStartMs = nowMs;
            reported.clear();
            confirmed.clear();
        }
        var ages = partitions.stream()
                .filter(status -> status.getState() == MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING
                        && status.getRecoveryPointMs() >= 0)
                .collect(Collectors.groupingBy(
                        MirrorPartitionStatus::getSourceTopic,
                        Collectors.summarizingLong(MirrorPartitionStatus::getRecoveryPointMs)));
        List<BackupStatus> due = new ArrayList<>();
        for (SourceTopic topic : topics) {
            var age = ages.get(topic.name());
            if (age != null && age.getCount() == topic.partitions() && reported.add(topic.topicId())) {
                due.add(BackupStatus.newBuilder()
                        .setTopicId(Uuids.toBytes(topic.topicId()))
                        .setMirror(sender.toBuilder().setRecoveryPointMs(age.getMax()))
                        .build());
            }
        }
        return due;
    }

    /**
     * Confirms the erasures that every copy in the target has carried out: at once, and again in each interval.
     *
     * @param reports without a name, by source topic id
     */
    public List<BackupStatus> erasures(Map<UUID, ErasedCopy> reports) {
        List<BackupStatus> due = new ArrayList<>();
        reports.forEach((topicId, report) -> {
            if (!report.equals(confirmed.put(topicId, report))) {
                due.add(BackupStatus.newBuilder()
                        .setTopicId(Uuids.toBytes(topicId))
                        .addCopies(report.toBuilder().setName(copyName()))
                        .build());
            }
        });
        return due;
    }

    /** This link among the source's copies. */
    public String copyName() {
        return ErasedCopies.standby(sender);
    }
}
