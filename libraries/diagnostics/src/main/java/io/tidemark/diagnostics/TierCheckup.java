// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.v1.DescribeReplicasResponse;
import io.tidemark.v1.ReplicaDescription;
import io.tidemark.v1.TierDeletionFailure;
import io.tidemark.v1.TierStatus;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** Collects what brokers report about tiered topics. No finding counts the store as a backup, because it follows deletions. Pure. */
final class TierCheckup {
    private static final long OVERDUE_MAX_MS = 300_000;

    private final SortedMap<String, Topic> topics = new TreeMap<>();
    private final SortedMap<Integer, List<TierDeletionFailure>> deletionsByBroker = new TreeMap<>();

    private static final class Topic {
        final SortedMap<Integer, String> errorsByBroker = new TreeMap<>();
        final SortedMap<Integer, String> stillNeededByPartition = new TreeMap<>();
        final SortedMap<Integer, String> heldByPartition = new TreeMap<>();
        long localBytes;
        long remoteBytes;
        long backlogBytes;
        long overdueMs;
        String deletionHold = "";
    }

    void add(DescribeReplicasResponse report) {
        deletionsByBroker.put(report.getBrokerId(), report.getTierDeletionFailuresList());
        for (ReplicaDescription replica : report.getReplicasList()) {
            if (!replica.hasTier()) {
                continue;
            }
            Topic topic = topics.computeIfAbsent(replica.getTopic(), unused -> new Topic());
            TierStatus status = replica.getTier();
            if (!status.getError().isEmpty()) {
                topic.errorsByBroker.putIfAbsent(report.getBrokerId(), status.getError());
            }
            if (!status.getDeletionHold().isEmpty()) {
                topic.deletionHold = status.getDeletionHold();
            }
            if (!status.getStillNeeded().isEmpty()) {
                topic.stillNeededByPartition.put(replica.getPartition(), status.getStillNeeded());
            }
            if (!status.getHeldRecords().isEmpty()) {
                topic.heldByPartition.put(replica.getPartition(), status.getHeldRecords());
            }
            if (replica.getLeads()) {
                topic.localBytes += replica.getSizeBytes();
                topic.remoteBytes += status.getRow().getContent().getSizeBytes();
                topic.backlogBytes += status.getBacklogBytes();
                topic.overdueMs = Math.max(topic.overdueMs, status.getOverdueMs());
            }
        }
    }

    /** @param names the topics to report; empty for all */
    List<Finding> findings(List<String> names) {
        List<Finding> findings = new ArrayList<>();
        topics.forEach((name, topic) -> {
            if (names.isEmpty() || names.contains(name)) {
                add(Resource.topic(name), topic, findings);
                addRecordsAtRisk(Resource.topic(name), topic, findings);
            }
        });
        deletionsByBroker.forEach((brokerId, failures) -> failures.stream()
                .filter(failure -> names.isEmpty() || names.contains(failure.getTopic()))
                .forEach(failure -> findings.add(finding(brokerId, failure))));
        return findings;
    }

    private static Finding finding(int brokerId, TierDeletionFailure failure) {
        ByteBuffer id = failure.getTopicId().asReadOnlyByteBuffer();
        String topic = failure.getTopic().isEmpty()
                ? "the deleted topic " + new UUID(id.getLong(), id.getLong())
                : "topic " + failure.getTopic();
        return new Finding(
                FindingCode.TIER_DELETIONS_FAILING,
                Resource.broker(brokerId),
                "cannot delete the unused objects of " + failure.getPartitionCount() + " partition(s) of " + topic
                        + ", so the store keeps deleted records, which no remote size counts: " + failure.getReason(),
                "remove the cause, such as a missing permission to delete or a legal hold; the broker tries again"
                        + " after remote.log.delete.delay.ms");
    }

    private static void add(Resource resource, Topic topic, List<Finding> findings) {
        findings.add(new Finding(
                FindingCode.TOPIC_TIERED,
                resource,
                "is tiered: its leaders report " + size(topic.localBytes) + " local, " + size(topic.remoteBytes)
                        + " remote and " + size(topic.backlogBytes)
                        + " not uploaded; the store is no backup, and may have"
                        + " the only copy of older records",
                ""));
        if (topic.overdueMs > OVERDUE_MAX_MS) {
            findings.add(new Finding(
                    FindingCode.TIER_UPLOADS_OVERDUE,
                    resource,
                    "has an upload that is " + topic.overdueMs / 60_000 + " minutes overdue, so its disks keep filling",
                    "check the store and remote.log.manager.copy.max.bytes.per.second"));
        }
        if (!topic.deletionHold.isEmpty()) {
            findings.add(new Finding(
                    FindingCode.TIER_OBJECTS_SHARED,
                    resource,
                    "keeps its unused objects in the store: " + topic.deletionHold,
                    "find the other cluster before you remove anything"));
        }
        if (!topic.errorsByBroker.isEmpty()) {
            findings.add(new Finding(
                    FindingCode.TIER_STORE_FAILING,
                    resource,
                    "has a tier problem on broker(s) " + topic.errorsByBroker.keySet() + ": "
                            + topic.errorsByBroker.get(topic.errorsByBroker.firstKey()),
                    "check the store, its credentials and remote.log.storage.url, then run 'tidemark tier verify'"));
        }
    }

    /** Each partition has offsets of its own. */
    private static void addRecordsAtRisk(Resource resource, Topic topic, List<Finding> findings) {
        topic.heldByPartition.forEach((partition, held) -> findings.add(new Finding(
                FindingCode.TIER_RECORDS_HELD,
                resource,
                "has lost records in partition " + partition + ": " + held,
                "mount the records and copy those that you need; new records reuse their offsets")));
        topic.stillNeededByPartition.forEach((partition, reason) -> findings.add(new Finding(
                FindingCode.TIER_STILL_NEEDED,
                resource,
                "has tiering turned off, but partition " + partition + " still needs the store: " + reason,
                "keep the store and remote.log.storage.url until this warning has gone")));
    }

    private static String size(long bytes) {
        return bytes < 1_000_000_000
                ? String.format(Locale.ROOT, "%.1f MB", bytes / 1e6)
                : String.format(Locale.ROOT, "%.1f GB", bytes / 1e9);
    }
}
