// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair.finish;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.transfer.BatchReader;
import io.tidemark.client.transfer.ReadLimits;
import io.tidemark.client.transfer.ReadPosition;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.client.transfer.TransferClient;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.RecordView;
import io.tidemark.repair.Operator;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.ReplicaDescription;
import io.tidemark.v1.TopicDescription;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A cluster on which a restore is finished: the restored one, or a standby. Its calls block. */
public final class FinishSite implements AutoCloseable {
    private static final Duration POLL = Duration.ofSeconds(1);

    final Admin admin;
    private final TransferClient transfer;
    private final Operator operator;
    private @Nullable String id;

    /** Takes over the admin client. */
    public FinishSite(ClientConfig config, Admin admin, Operator operator) {
        this.admin = admin;
        this.transfer = TransferClient.create(config);
        this.operator = operator;
    }

    public String id() {
        if (id == null) {
            id = admin.describeCluster().getClusterId();
        }
        return id;
    }

    /** The empty change returns once the node has the latest metadata. */
    List<TopicDescription> topics() {
        admin.alterTopics(List.of());
        return admin.describeTopics(List.of());
    }

    /** The leaders' logs by partition number; empty if one is unavailable. */
    List<ReplicaDescription> logs(TopicDescription topic) {
        SortedMap<Integer, ReplicaDescription> logs = new TreeMap<>();
        for (BrokerDescription broker : admin.describeCluster().getBrokersList()) {
            Set<Integer> led = topic.getPartitionsList().stream()
                    .filter(partition -> partition.getLeader() == broker.getBrokerId())
                    .map(PartitionRecord::getPartition)
                    .collect(Collectors.toSet());
            if (!led.isEmpty()) {
                replicas(broker, topic).stream()
                        .filter(log -> log.getLeads() && log.getOffline().isEmpty() && led.contains(log.getPartition()))
                        .forEach(log -> logs.put(log.getPartition(), log));
            }
        }
        return logs.size() < topic.getPartitionsCount() ? List.of() : List.copyOf(logs.values());
    }

    private List<ReplicaDescription> replicas(BrokerDescription broker, TopicDescription topic) {
        try {
            return admin.describeReplicas(broker, List.of(topic.getName())).getReplicasList();
        } catch (TidemarkException e) {
            operator.warn("broker " + broker.getBrokerId() + " did not report its logs: " + e.getMessage());
            return List.of();
        }
    }

    /** A digest of each committed record in {@code [startOffset, endOffset)}, by offset. */
    NavigableMap<Long, String> digests(TopicDescription topic, int partition, long startOffset, long endOffset) {
        NavigableMap<Long, String> digests = new TreeMap<>();
        BatchReader reader = transfer.reader(new ReadLimits(1, 1 << 20, 1 << 20));
        reader.seek(
                new ReadPosition(new TransferPartition(topic.getName(), topic.getTopicId(), partition), startOffset));
        for (boolean isRead = startOffset >= endOffset; !isRead; ) {
            for (ReadResult result : reader.poll(POLL)) {
                if (result.status() != ReadResult.Status.OK) {
                    throw result.toException();
                }
                result.batches().split().forEach(batch -> BatchRecords.of(batch)
                        .forEach(record -> digests.put(record.offset(), digest(record))));
                isRead = result.next().offset() >= Math.min(endOffset, result.lastStableOffset());
            }
        }
        return digests.subMap(startOffset, true, Math.max(startOffset, endOffset), false);
    }

    private static String digest(RecordView record) {
        return record.timestampMs() + " " + digest(record.keyCopy()) + " " + digest(record.valueCopy());
    }

    private static String digest(byte @Nullable [] bytes) {
        return bytes == null ? "" : UUID.nameUUIDFromBytes(bytes).toString();
    }

    @Override
    public void close() {
        transfer.close();
        admin.close();
    }
}
