// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.cli.topic.LeaderLogs;
import io.tidemark.client.TopicPartition;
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
import io.tidemark.v1.ReplicaDescription;
import io.tidemark.v1.TopicDescription;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A cluster on which a restore is finished: the restored one, or a standby. Its calls block. */
final class FinishSite implements AutoCloseable {
    private static final Duration POLL = Duration.ofSeconds(1);

    final Admin admin;
    private final TransferClient transfer;
    private final Terminal terminal;
    private @Nullable String id;

    FinishSite(Session session, ClientConfig config) {
        this.admin = session.clients().admin(config);
        this.transfer = TransferClient.create(config);
        this.terminal = session.terminal();
    }

    String id() {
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
        Map<TopicPartition, ReplicaDescription> logs =
                LeaderLogs.query(admin, admin.describeCluster().getBrokersList(), List.of(topic), terminal);
        return logs.size() < topic.getPartitionsCount()
                ? List.of()
                : IntStream.range(0, logs.size())
                        .mapToObj(
                                number -> Objects.requireNonNull(logs.get(new TopicPartition(topic.getName(), number))))
                        .toList();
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
