// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.DescribeReplicasResponse;
import io.tidemark.wire.ReservedNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks the space that brokers have left for records. */
final class DiskCheckup {
    private static final double LEFT_LEAST = 0.05;

    /** A log allocates more than the batch: its framing, and the rest of the last block. */
    private static final long ALLOCATION_SLACK_BYTES = 256 << 10;

    private DiskCheckup() {}

    /** Queries the unfenced brokers, and reports the full disks of those that respond. */
    static List<Finding> fullDisks(Admin admin, DescribeClusterResponse cluster) {
        List<Finding> findings = new ArrayList<>();
        for (BrokerDescription broker : cluster.getBrokersList()) {
            if (!broker.getFenced()) {
                report(admin, broker)
                        .flatMap(report -> check(report, cluster))
                        .filter(finding -> finding.code() == FindingCode.BROKER_DISK_FULL)
                        .ifPresent(findings::add);
            }
        }
        return findings;
    }

    static Set<Resource> fullBrokers(List<Finding> findings) {
        return findings.stream()
                .filter(finding -> finding.code() == FindingCode.BROKER_DISK_FULL)
                .map(Finding::resource)
                .collect(Collectors.toSet());
    }

    private static Optional<DescribeReplicasResponse> report(Admin admin, BrokerDescription broker) {
        try {
            // Naming a topic keeps the response small.
            return Optional.of(admin.describeReplicas(broker, List.of(ReservedNames.OFFSETS_TOPIC)));
        } catch (TidemarkException unreachable) {
            return Optional.empty();
        }
    }

    /** A broker that refuses writes usually has a few bytes left, because the refused batch was larger. */
    static Optional<Finding> check(DescribeReplicasResponse report, DescribeClusterResponse cluster) {
        long leftBytes = Math.max(0, report.getDiskUsableBytes() - report.getDiskHeadroomBytes());
        long totalBytes = report.getDiskTotalBytes();
        boolean isFull = leftBytes < cluster.getMaxMessageBytes() + ALLOCATION_SLACK_BYTES;
        if (totalBytes <= 0 || (!isFull && leftBytes >= totalBytes * LEFT_LEAST)) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                isFull ? FindingCode.BROKER_DISK_FULL : FindingCode.BROKER_DISK_LOW,
                Resource.broker(report.getBrokerId()),
                String.format(
                        Locale.ROOT,
                        "has %.1f of %.1f GB of disk space left: %s",
                        leftBytes / 1e9,
                        totalBytes / 1e9,
                        isFull ? "the disk is full, and the broker rejects writes" : "a full disk rejects writes"),
                isFull
                        ? "trim or delete a topic, lower its retention, or grow the volume"
                        : "free or add space, or shorten retention"));
    }
}
