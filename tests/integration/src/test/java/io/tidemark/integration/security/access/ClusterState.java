// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security.access;

import static io.tidemark.integration.kafka.DataClients.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.DescribeTopicsResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ListMirrorsResponse;
import io.tidemark.v1.ListOffsetsResponse;
import io.tidemark.v1.ListTopicsResponse;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicListing;
import io.tidemark.v1.TopicStatus;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Everything of one round that a call could change, as the super user sees it.
 *
 * @param topics by id, including the deleted ones that can still be restored
 * @param tables the cluster's other metadata, by the label of the effect that changes it
 */
record ClusterState(
        Map<ByteString, Topic> topics,
        Map<String, DescribeGroupResponse> groups,
        Map<ByteString, BackupStatus> backups,
        Map<String, String> tables) {
    /** The offsets are those of partition 0. A deleted topic has only a name. */
    record Topic(String name, boolean deleted, TopicDescription description, long start, long end) {
        TopicStatus status() {
            return description.getStatus();
        }
    }

    /** Waits until every topic has a leader. {@code home} is part of the names of the round's topics and links. */
    static ClusterState read(GrpcCaller admin, String home, List<String> groupIds) throws Exception {
        AtomicReference<@Nullable Map<ByteString, Topic>> topics = new AtomicReference<>();
        await(() -> topics.updateAndGet(none -> topics(admin, home)) != null);
        Map<String, DescribeGroupResponse> groups = new HashMap<>();
        for (String group : groupIds) {
            await(() -> {
                var described = ask(
                        admin, "GroupService/DescribeGroup", "group_id: '" + group + "'", DescribeGroupResponse.class);
                groups.put(group, described);
                return described.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED
                        || described.getError() == ErrorCode.ERROR_CODE_GROUP_NOT_FOUND;
            });
        }
        Map<ByteString, BackupStatus> backups = new HashMap<>();
        ask(admin, "AdminService/DescribeBackups", "", DescribeBackupsResponse.class)
                .getStatusesList()
                .forEach(status -> backups.put(status.getTopicId(), status));
        String links = ask(admin, "MirrorService/ListMirrors", "", ListMirrorsResponse.class).getMirrorsList().stream()
                .filter(mirror -> mirror.getLink().getSpec().getName().contains(home))
                .map(mirror -> mirror.getLink().toBuilder()
                        .clearVersion()
                        .clearSourceBrokers()
                        .toString())
                .toList()
                .toString();
        return new ClusterState(
                Objects.requireNonNull(topics.get()),
                groups,
                backups,
                Map.of(
                        "links", links,
                        "security",
                                admin.call("SecurityService/DescribeAcls", "")
                                        + admin.call("SecurityService/DescribeUsers", ""),
                        "defaults",
                                admin.call("AdminService/DescribeConfigs", "")
                                        + admin.call("SecurityService/DescribeQuotas", "")));
    }

    /** Null while a partition cannot report its offsets. */
    private static @Nullable Map<ByteString, Topic> topics(GrpcCaller admin, String home) {
        Map<ByteString, Topic> topics = new LinkedHashMap<>();
        List<TopicDescription> live =
                ask(admin, "AdminService/DescribeTopics", "", DescribeTopicsResponse.class).getTopicsList().stream()
                        .filter(topic -> topic.getName().contains(home))
                        .toList();
        StringBuilder request = new StringBuilder();
        for (TopicDescription topic : live) {
            for (String end : List.of("EARLIEST", "LATEST")) {
                request.append("partitions { topic_id: \"" + TextFormat.escapeBytes(topic.getTopicId())
                        + "\" spec: OFFSET_SPEC_" + end + " }");
            }
        }
        var offsets = live.isEmpty()
                ? ListOffsetsResponse.getDefaultInstance()
                : ask(admin, "FetchService/ListOffsets", request.toString(), ListOffsetsResponse.class);
        if (offsets.getPartitionsList().stream()
                .anyMatch(offset -> offset.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED)) {
            return null;
        }
        for (int i = 0; i < live.size(); i++) {
            TopicDescription topic = live.get(i);
            topics.put(
                    topic.getTopicId(),
                    new Topic(
                            topic.getName(),
                            false,
                            topic,
                            offsets.getPartitions(2 * i).getOffset(),
                            offsets.getPartitions(2 * i + 1).getOffset()));
        }
        for (TopicListing topic : ask(admin, "AdminService/ListTopics", "deleted: true", ListTopicsResponse.class)
                .getTopicsList()) {
            if (topic.getName().contains(home) && topic.getPurgeAtMs() > 0) {
                topics.put(
                        topic.getTopicId(),
                        new Topic(topic.getName(), true, TopicDescription.getDefaultInstance(), 0, 0));
            }
        }
        return topics;
    }

    private static <T extends Message> T ask(GrpcCaller admin, String method, String request, Class<T> type) {
        String response = "";
        try {
            response = admin.call(method, request);
            return TextFormat.parse(response, type);
        } catch (Exception failed) {
            throw new AssertionError(method + " failed for the super user: " + response, failed);
        }
    }
}
