// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control.balance;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.DiskReport;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Estimates how full each disk will be once all moves have ended. A report is some seconds old, so it is corrected for the
 * large replicas that have arrived or left since.
 */
final class Disks {
    private final Map<Integer, DiskReport> reports = new HashMap<>();
    private final Map<Integer, Long> projectedBytes = new HashMap<>();
    private final Map<PartitionKey, Long> sizes = new HashMap<>();

    Disks(ClusterImage image, Collection<DiskReport> latest) {
        Map<Integer, Map<PartitionKey, Long>> listed = new HashMap<>();
        for (DiskReport report : latest) {
            Map<PartitionKey, Long> own = new HashMap<>();
            report.getReplicasList().stream()
                    .limit(BalancerCommands.ReportDisk.REPLICAS_MAX)
                    .forEach(replica -> own.put(
                            new PartitionKey(Uuids.of(replica.getTopicId()), replica.getPartition()),
                            replica.getSizeBytes()));
            own.forEach((key, bytes) -> sizes.merge(key, bytes, Math::max));
            listed.put(report.getBrokerId(), own);
            reports.put(report.getBrokerId(), report);
            projectedBytes.put(report.getBrokerId(), report.getUsedBytes());
        }
        listed.forEach((brokerId, own) -> own.forEach((key, bytes) -> add(brokerId, -bytes)));
        sizes.forEach((key, bytes) -> {
            PartitionImage partition = image.partition(key);
            for (int brokerId : partition == null ? List.<Integer>of() : partition.target()) {
                Map<PartitionKey, Long> own = listed.get(brokerId);
                if (own != null) {
                    add(brokerId, own.containsKey(key) ? bytes : Math.max(0, bytes - unlistedMax(brokerId)));
                }
            }
        });
    }

    /** The size that a replica missing from the broker's report has at most. */
    private long unlistedMax(int brokerId) {
        DiskReport report = reports.get(brokerId);
        int max = BalancerCommands.ReportDisk.REPLICAS_MAX;
        return report == null || report.getReplicasCount() < max
                ? 0
                : report.getReplicas(max - 1).getSizeBytes();
    }

    /** An upper bound for a partition that no report lists. */
    long size(PartitionKey key, int leader) {
        Long listed = sizes.get(key);
        return listed == null ? unlistedMax(leader) : listed;
    }

    boolean isListed(PartitionKey key) {
        return sizes.containsKey(key);
    }

    boolean hasReported(int brokerId) {
        return reports.containsKey(brokerId);
    }

    /** Whether the disk stays within the limit with these additional bytes. False until the broker has reported. */
    boolean hasRoom(int brokerId, long bytes, int limitPercent) {
        DiskReport report = reports.get(brokerId);
        return report != null && isWithin(report, projectedBytes.getOrDefault(brokerId, 0L) + bytes, limitPercent);
    }

    /** Whether the disk is above the limit now, and will be once the moves have ended. */
    boolean isAbove(int brokerId, int limitPercent) {
        DiskReport report = reports.get(brokerId);
        return report != null
                && !isWithin(report, report.getUsedBytes(), limitPercent)
                && !hasRoom(brokerId, 0, limitPercent);
    }

    private static boolean isWithin(DiskReport report, long bytes, int limitPercent) {
        return report.getTotalBytes() <= 0 || bytes <= report.getTotalBytes() / 100.0 * limitPercent;
    }

    void add(int brokerId, long bytes) {
        projectedBytes.computeIfPresent(brokerId, (id, used) -> used + bytes);
    }
}
