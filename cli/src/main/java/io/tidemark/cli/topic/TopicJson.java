// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import com.google.protobuf.ByteString;
import io.tidemark.cli.terminal.Json;
import io.tidemark.client.TopicPartition;
import io.tidemark.diagnostics.ReplicaReasons;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicListing;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.TopicStates;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The JSON form of a topic. */
record TopicJson(
        String name,
        String topicId,
        SortedMap<String, String> configs,
        @Json.OmitNull @Nullable List<String> configNotes,
        List<Partition> partitions,
        @Json.OmitNull @Nullable Status status) {
    /** State and provenance; omitted for an ordinary topic. */
    record Status(String state, String owner, boolean cleanupHeld, List<Origin> origins, List<Long> forkOffsets) {
        static Status of(TopicStatus status) {
            List<Origin> origins = status.getOriginsList().stream()
                    .map(each -> new Origin(each.getClusterId(), each.getTopic(), uuid(each.getTopicId())))
                    .toList();
            return new Status(
                    TopicStates.label(status.getState()),
                    status.getOwner(),
                    status.getCleanupHeld(),
                    origins,
                    status.getForkOffsetsList());
        }
    }

    /** A topic from which the records were copied. */
    record Origin(String clusterId, String topic, String topicId) {}

    /** A partition. {@code behind} explains each replica that is out of sync; only {@code topic describe} has it. */
    record Partition(
            int partition,
            int leader,
            int leaderEpoch,
            int partitionEpoch,
            List<Integer> replicas,
            List<Integer> isr,
            List<Integer> elr,
            List<Integer> lastKnownElr,
            int minIsr,
            String recovery,
            int lastUncleanLeaderEpoch,
            boolean rackBroken,
            @Json.OmitNull @Nullable Map<Integer, String> behind,
            @Json.OmitNull @Nullable TierUse tier) {}

    /** An entry of {@code topic list}. */
    /** @param keptUntil the end of a deleted topic's grace period */
    record Listing(
            String name,
            String topicId,
            int partitions,
            int replicationFactor,
            @Nullable String keptUntil) {
        static Listing of(TopicListing topic) {
            return new Listing(
                    topic.getName(),
                    uuid(topic.getTopicId()),
                    topic.getPartitionCount(),
                    topic.getReplicationFactor(),
                    topic.getPurgeAtMs() == 0
                            ? null
                            : Instant.ofEpochMilli(topic.getPurgeAtMs()).toString());
        }
    }

    static TopicJson of(TopicDescription topic, @Nullable ReplicaReasons reasons) {
        return of(topic, reasons, Map.of());
    }

    static TopicJson of(TopicDescription topic, @Nullable ReplicaReasons reasons, Map<TopicPartition, TierUse> tiers) {
        List<Partition> partitions = topic.getPartitionsList().stream()
                .map(each -> new Partition(
                        each.getPartition(),
                        each.getLeader(),
                        each.getLeaderEpoch(),
                        each.getPartitionEpoch(),
                        each.getReplicasList(),
                        each.getIsrList(),
                        each.getElrList(),
                        each.getLastKnownElrList(),
                        each.getMinIsr(),
                        each.getRecovery().name().replace("RECOVERY_STATE_", ""),
                        each.getLastUncleanLeaderEpoch(),
                        topic.getRackBrokenList().contains(each.getPartition()),
                        reasons == null ? null : reasons.of(topic.getName(), each),
                        tiers.get(new TopicPartition(topic.getName(), each.getPartition()))))
                .toList();
        return new TopicJson(
                topic.getName(),
                uuid(topic.getTopicId()),
                new TreeMap<>(topic.getConfigsMap()),
                topic.getConfigNotesCount() == 0 ? null : List.copyOf(topic.getConfigNotesList()),
                partitions,
                topic.hasStatus() ? Status.of(topic.getStatus()) : null);
    }

    static String uuid(ByteString bytes) {
        return Uuids.isId(bytes) ? Uuids.of(bytes).toString() : "";
    }
}
