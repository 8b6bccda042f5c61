// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.CorruptReplica;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.DescribeReplicasResponse;
import io.tidemark.v1.TopicListing;
import io.tidemark.wire.ReservedNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks the space that brokers have left for records, and the integrity of their logs. */
final class DiskCheckup {
    private static final int NAMES_MAX = 5;
    private static final double LEFT_LEAST = 0.05;

    /** A log allocates more than the batch: its framing, and the rest of the last block. */
    private static final long ALLOCATION_SLACK_BYTES = 256 << 10;

    private DiskCheckup() {}

    /** Queries the unfenced brokers, and reports the full disks and corrupt logs of those that respond. */
    static List<Finding> problems(Admin admin, DescribeClusterResponse cluster) {
        List<Finding> findings = new ArrayList<>();
        for (BrokerDescription broker : cluster.getBrokersList()) {
            if (!broker.getFenced()) {
                report(admin, broker).ifPresent(report -> {
                    full(admin, report, cluster).ifPresent(findings::add);
                    findings.addAll(corruptLogs(report, List.of()));
                });
            }
        }
        return findings;
    }

    /** @param topics the topics to report on; empty for all */
    static List<Finding> corruptLogs(DescribeReplicasResponse report, List<String> topics) {
        return report.getCorruptReplicasList().stream()
                .filter(replica -> topics.isEmpty() || topics.contains(replica.getTopic()))
                .map(replica -> replica.getLossFile().isEmpty()
                        ? corrupt(report.getBrokerId(), replica)
                        : lost(report.getBrokerId(), replica))
                .toList();
    }

    private static Finding corrupt(int brokerId, CorruptReplica replica) {
        return new Finding(
                FindingCode.PARTITION_CORRUPT,
                Resource.partition(replica.getTopic(), replica.getPartition()),
                "is corrupt on broker " + brokerId + ": " + replica.getProblem(),
                "bring its other replicas back. If none has the records, move each group that has stopped to the end of"
                        + " the range with 'tidemark group reset'; read_committed stops at the first transaction that was"
                        + " open there. Then restore the topic from a backup, or run 'tidemark topic trim NAME"
                        + " --partition N --before END', which also deletes every earlier record");
    }

    private static Finding lost(int brokerId, CorruptReplica replica) {
        return new Finding(
                FindingCode.PARTITION_RECORDS_LOST,
                Resource.partition(replica.getTopic(), replica.getPartition()),
                "has lost records on broker " + brokerId + ": " + replica.getProblem(),
                "restore the topic from a backup or resend the records, and keep any *.damaged files until then; to"
                        + " acknowledge the loss, delete " + replica.getLossFile() + " on that broker");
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

    /** A full disk is also low, so that an alert on the warning's code does not end when the disk fills. */
    static List<Finding> check(Admin admin, DescribeReplicasResponse report, DescribeClusterResponse cluster) {
        List<Finding> findings = new ArrayList<>();
        full(admin, report, cluster).ifPresent(findings::add);
        if (leftBytes(report) < report.getDiskTotalBytes() * LEFT_LEAST) {
            findings.add(finding(
                    FindingCode.BROKER_DISK_LOW,
                    report,
                    "a full disk rejects writes",
                    purgeAdvice(admin) + "free or add space, or shorten retention"));
        }
        return findings;
    }

    /** A broker that refuses writes usually has a few bytes left, because the refused batch was larger. */
    private static Optional<Finding> full(
            Admin admin, DescribeReplicasResponse report, DescribeClusterResponse cluster) {
        if (report.getDiskTotalBytes() <= 0
                || leftBytes(report) >= cluster.getMaxMessageBytes() + ALLOCATION_SLACK_BYTES) {
            return Optional.empty();
        }
        return Optional.of(finding(
                FindingCode.BROKER_DISK_FULL,
                report,
                "the disk is full, and the broker rejects writes",
                purgeAdvice(admin)
                        + "trim a topic or delete it with --purge, lower its retention, or grow the volume"));
    }

    /** Deleted topics are in no other listing, so their space would be unexplained. */
    private static String purgeAdvice(Admin admin) {
        try {
            List<TopicListing> deleted = admin.listDeletedTopics();
            String names =
                    deleted.stream().map(TopicListing::getName).limit(NAMES_MAX).collect(Collectors.joining(", "));
            return deleted.isEmpty()
                    ? ""
                    : deleted.size() + " deleted topic(s) still take space (" + names
                            + (deleted.size() > NAMES_MAX ? ", ..." : "")
                            + "), which 'tidemark topic delete NAME --purge' frees; otherwise ";
        } catch (TidemarkException unavailable) {
            return "see 'tidemark topic list --deleted' for deleted topics that still take space; otherwise ";
        }
    }

    private static long leftBytes(DescribeReplicasResponse report) {
        return Math.max(0, report.getDiskUsableBytes() - report.getDiskHeadroomBytes());
    }

    private static Finding finding(FindingCode code, DescribeReplicasResponse report, String effect, String remedy) {
        String summary = String.format(
                Locale.ROOT,
                "has %.1f of %.1f GB of disk space left: %s",
                leftBytes(report) / 1e9,
                report.getDiskTotalBytes() / 1e9,
                effect);
        return new Finding(code, Resource.broker(report.getBrokerId()), summary, remedy);
    }
}
