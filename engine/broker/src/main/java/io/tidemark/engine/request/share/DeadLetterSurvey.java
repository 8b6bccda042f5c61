// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import static io.tidemark.v1.ShareRecordState.SHARE_RECORD_STATE_EXHAUSTED;
import static io.tidemark.v1.ShareRecordState.SHARE_RECORD_STATE_REJECTED;

import io.tidemark.engine.group.Group;
import io.tidemark.engine.group.Groups;
import io.tidemark.engine.group.share.ShareSettings.DeadLetterTopic;
import io.tidemark.engine.request.WireIds;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.GroupConfigs;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.security.FairShare;
import io.tidemark.v1.DeadLetterProblem;
import io.tidemark.v1.GroupConfigRecord;
import io.tidemark.v1.ShareState;
import io.tidemark.v1.ShareStateCall;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TransactionCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks after the groups that have a dead-letter topic, whether or not a member runs. It works from their configs and from the stored
 * states of those that this broker coordinates, so idleness, a leader change or a restart hides nothing.
 */
final class DeadLetterSurvey {
    private static final long INTERVAL_MS = 5_000;
    private static final int RESUMED_MAX = 256;

    private final ShareParts parts;
    private final PeerCalls peers;
    private long dueMs;
    private int nextResumed;

    private record Waiting(String groupId, String user, PartitionKey key, int leader) {}

    DeadLetterSurvey(ShareParts parts, PeerCalls peers) {
        this.parts = parts;
        this.peers = peers;
        this.dueMs = parts.nowMs() + INTERVAL_MS;
    }

    long nextTickMs() {
        return dueMs;
    }

    /**
     * May be called on any thread.
     *
     * @param showsSource whether a problem may name a topic that the group reads
     */
    CompletableFuture<List<DeadLetterProblem>> problems(Predicate<String> showsGroup, Predicate<String> showsSource) {
        List<String> groupIds = configured()
                .map(GroupConfigRecord::getGroupId)
                .filter(showsGroup)
                .toList();
        // A node that has just started denies everything, which is no misconfiguration.
        if (groupIds.isEmpty() || !parts.path().authorizer().isReady()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return parts.groups()
                .committed()
                .thenApplyAsync(
                        coordinated -> groupIds.stream()
                                .map(groupId -> problemOf(groupId, sources(coordinated, groupId), showsSource))
                                .filter(Objects::nonNull)
                                .toList(),
                        parts.thread().executor());
    }

    private @Nullable DeadLetterProblem problemOf(
            String groupId, SortedSet<String> sources, Predicate<String> showsSource) {
        DeadLetterTopic config = parts.settingsOf(groupId).deadLetters();
        sources.removeIf(showsSource.negate());
        String obstacle = config == null || config.isDefault()
                ? null
                : new DeadLetterObstacles(parts, false).find(config, sources);
        return config == null || obstacle == null
                ? null
                : DeadLetterProblem.newBuilder()
                        .setGroupId(groupId)
                        .setTopic(config.name())
                        .setMessage(obstacle)
                        .build();
    }

    private Stream<GroupConfigRecord> configured() {
        return parts.image().rows(GroupConfigs.TABLE).values().stream()
                .filter(row -> !row.getConfigsOrDefault(GroupConfigs.DEAD_LETTER_TOPIC.name(), "")
                        .isEmpty());
    }

    private static Stream<Group> find(List<Groups> coordinated, String groupId) {
        return coordinated.stream().map(groups -> groups.byId().get(groupId)).filter(Objects::nonNull);
    }

    private SortedSet<String> sources(List<Groups> coordinated, String groupId) {
        SortedSet<String> names = new TreeSet<>();
        find(coordinated, groupId)
                .flatMap(group -> group.offsets().keySet().stream())
                .map(key -> parts.image().topics().get(key.topicId()))
                .filter(topic -> topic != null && !topic.isDeleted())
                .forEach(topic -> names.add(topic.name()));
        return names;
    }

    /** Makes the leaders load the share-partitions whose stored states have dead letters to write, and keep them loaded. */
    void tick(long nowMs) {
        if (nowMs >= dueMs) {
            dueMs = nowMs + INTERVAL_MS;
            if (parts.settings().hasDefaultTopics() || configured().findAny().isPresent()) {
                var unused = parts.groups().committed().thenAccept(coordinated -> parts.thread()
                        .execute(() -> resume(coordinated)));
            }
        }
    }

    private void resume(List<Groups> coordinated) {
        ClusterImage image = parts.image();
        List<Waiting> waiting = new ArrayList<>();
        coordinated.forEach(
                groups -> groups.byId().values().stream().filter(Group::isShare).forEach(group -> group.offsets()
                        .forEach((key, offset) -> {
                            PartitionImage partition = image.partition(key);
                            if (hasDeadLetters(offset.share()) && partition != null && isActive(image, key)) {
                                String user = groups.users().getOrDefault(group.groupId(), FairShare.EXEMPT);
                                waiting.add(new Waiting(group.groupId(), user, key, partition.leader()));
                            }
                        })));
        for (int sent = 0; sent < Math.min(waiting.size(), RESUMED_MAX); sent++) {
            nextResumed = (nextResumed + 1) % waiting.size();
            Waiting next = waiting.get(nextResumed);
            ShareStateCall.Builder call = ShareStateCall.newBuilder()
                    .setGroupId(next.groupId())
                    .setUser(next.user())
                    .setTopicId(WireIds.toWire(next.key().topicId()))
                    .setPartition(next.key().partition());
            peers.send(
                    next.leader(),
                    TransactionCall.newBuilder().setShareResume(call).build(),
                    result -> {});
        }
    }

    private static boolean hasDeadLetters(@Nullable ShareState state) {
        return state != null
                && state.getRangesList().stream()
                        .anyMatch(range -> range.getState() == SHARE_RECORD_STATE_REJECTED
                                || range.getState() == SHARE_RECORD_STATE_EXHAUSTED);
    }

    /** The letters of a mirror, or of a source that a switch has fenced, belong to the other cluster. */
    static boolean isActive(ClusterImage image, PartitionKey key) {
        TopicImage topic = image.topics().get(key.topicId());
        return topic != null && image.partition(key) != null && topic.state() == TopicState.TOPIC_STATE_WRITABLE;
    }
}
