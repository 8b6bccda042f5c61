// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import com.google.protobuf.ByteString;
import io.tidemark.backup.restore.plan.TargetState;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.transfer.ImportChunk;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.ListRetractionsResponse;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TakeOverTierRequest;
import io.tidemark.v1.TierOffer;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicStatus;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * The cluster as a restore sees it. One thread calls it. Every call retries until a deadline, and then fails with {@code
 * TidemarkException}; it may have taken effect all the same.
 */
public interface RestoreTarget extends AutoCloseable {
    /** The offsets {@code [startOffset, endOffset)} of a log. */
    record Bounds(long startOffset, long endOffset) {}

    /** A running cluster. It connects on first use, and the caller closes it. */
    static RestoreTarget connect(ClientConfig config) {
        return new ClusterTarget(config);
    }

    /** Describes the cluster. Listing its groups requires every live broker to respond. */
    TargetState describe(boolean withGroups);

    /** The cluster's clock and what backups and mirrors have reported to it; the default value if that is unknown. */
    default DescribeBackupsResponse recorded() {
        return DescribeBackupsResponse.getDefaultInstance();
    }

    /** Creates a topic and returns its id. */
    ByteString createTopic(CreateTopicRequest topic, TopicStatus status);

    /** Finds the tiered records of a lost topic, and gives them to a restoring topic if the request names one. */
    default List<TierOffer> takeOverTier(TakeOverTierRequest request) {
        throw new UnsupportedOperationException("this target has no tiered storage");
    }

    /** The retractions of all topics. */
    default ListRetractionsResponse retractions() {
        return ListRetractionsResponse.getDefaultInstance();
    }

    /** Stores retractions of topics that are being restored, unless the target has the same or a later version. */
    default void copyRetractions(List<Retraction> retractions) {
        throw new UnsupportedOperationException("this target has no retractions");
    }

    /** The committed log end. */
    CompletableFuture<Long> importedEnd(TransferPartition partition);

    /** Appends in the order of the calls. Blocks while too much is in flight. */
    CompletableFuture<Long> importChunk(TransferPartition partition, ImportChunk chunk);

    /** Passes each partition's batches within the bounds in offset order, and returns the actual bounds of the logs. */
    Map<TransferPartition, Bounds> read(
            Map<TransferPartition, Bounds> logs, BiConsumer<TransferPartition, ByteBuffer> action);

    /** The high watermarks of existing partitions. Empty if one cannot be read, as when a restore replaces a topic that is offline. */
    default Map<TopicPartition, Long> logEnds(List<TopicPartition> partitions) {
        return Map.of();
    }

    /** Sets offsets of a group that has no members. */
    void commit(String group, Map<TopicPartition, OffsetAndMetadata> offsets);

    /** A group's committed offsets, without leader epochs. */
    Map<TopicPartition, OffsetAndMetadata> committed(String group);

    /** Changes topics, all or none. */
    void alterTopics(List<TopicAlteration> alterations);

    /** Deletes a drill's scratch topic. */
    void deleteTopic(String name);

    /** Deletes a drill's scratch group, if it exists. */
    void deleteGroup(String group);

    /** Records a drill's results for the cluster's health checks. */
    void report(List<BackupStatus> statuses);

    @Override
    default void close() {}
}
