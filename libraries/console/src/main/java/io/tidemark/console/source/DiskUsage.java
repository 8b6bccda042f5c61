// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.source;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeReplicasResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ReplicaDescription;
import io.tidemark.v1.TierStatus;
import io.tidemark.v1.TopicDescription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the brokers store. A broker that does not respond contributes nothing.
 *
 * @param disks by broker id
 * @param sizes the bytes in each partition's leader
 * @param tiers what the leaders of tiered partitions report
 */
public record DiskUsage(
        Map<Integer, Disk> disks, Map<TopicPartition, Long> sizes, Map<TopicPartition, TierStatus> tiers) {
    /** Without tiered partitions. */
    public DiskUsage(Map<Integer, Disk> disks, Map<TopicPartition, Long> sizes) {
        this(disks, sizes, Map.of());
    }

    /** A broker's data volume. */
    public record Disk(long usableBytes, long totalBytes) {}

    static final DiskUsage UNKNOWN = new DiskUsage(Map.of(), Map.of());

    static DiskUsage read(Admin admin, List<BrokerDescription> brokers) {
        DiskUsage usage = new DiskUsage(new TreeMap<>(), new HashMap<>(), new HashMap<>());
        for (BrokerDescription broker : brokers) {
            try {
                if (!broker.getFenced()) {
                    usage.add(admin.describeReplicas(broker, List.of()));
                }
            } catch (TidemarkException e) {
                if (e.code() == ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
                    throw e;
                }
            }
        }
        return usage;
    }

    private void add(DescribeReplicasResponse report) {
        disks.put(report.getBrokerId(), new Disk(report.getDiskUsableBytes(), report.getDiskTotalBytes()));
        for (ReplicaDescription replica : report.getReplicasList()) {
            if (replica.getLeads() && replica.hasSizeBytes()) {
                sizes.put(new TopicPartition(replica.getTopic(), replica.getPartition()), replica.getSizeBytes());
            }
            if (replica.getLeads() && replica.hasTier()) {
                tiers.put(new TopicPartition(replica.getTopic(), replica.getPartition()), replica.getTier());
            }
        }
    }

    /** The bytes in one copy of a topic; null if any partition's size is unknown. */
    public @Nullable Long sizeOf(TopicDescription topic) {
        long total = 0;
        for (int partition = 0; partition < topic.getPartitionsCount(); partition++) {
            Long size = sizes.get(new TopicPartition(topic.getName(), partition));
            if (size == null) {
                return null;
            }
            total += size;
        }
        return total;
    }
}
