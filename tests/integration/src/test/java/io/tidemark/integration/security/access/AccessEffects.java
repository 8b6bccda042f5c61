// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.tidemark.integration.security.access.ClusterState.Topic;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.GroupMember;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * What a user has seen or changed, and whether its ACLs allow that. The judgement never depends on which method was called, so it
 * also holds for an effect that arrives late.
 */
final class AccessEffects {
    /** In the records of a topic, and in the metadata of a group's offset for it; followed by the topic's {@link #uuid}. */
    static final String RECORD = "record-of-";

    static final String OFFSET = "offset-of-";

    /** The value of a config of every topic. */
    static final String CONFIG = "987654321987";

    /** Has a password and an ACL, and is in the settings of the link. */
    static final String BYSTANDER = "bystander";

    private static final Pattern WORD = Pattern.compile("[\\w.-]*\\w");

    final Set<String> observed = new TreeSet<>();
    final List<String> forbidden = new ArrayList<>();
    private final AclModel acls;

    AccessEffects(AclModel acls) {
        this.acls = acls;
    }

    static String uuid(ByteString topicId) {
        ByteBuffer id = topicId.asReadOnlyByteBuffer();
        return new Uuid(id.getLong(), id.getLong()).toString();
    }

    private void effect(boolean happened, String label, String object, boolean allowed) {
        if (happened) {
            observed.add(label);
            if (!allowed) {
                forbidden.add(label + ": " + object);
            }
        }
    }

    /** A response may repeat what its request said. {@code topic} and {@code group} are the names that were asked about. */
    void checkResponse(ClusterState state, String request, String response, String topic, String group) {
        Set<String> news = words(response);
        Set<String> asked = words(request);
        news.removeAll(asked);
        state.topics().forEach((id, each) -> {
            if (request.contains(TextFormat.escapeBytes(id)) || request.contains(uuid(id))) {
                asked.add(each.name());
            }
        });
        boolean seesAll = acls.cluster("DESCRIBE");
        state.topics().forEach((id, each) -> {
            boolean visible = acls.topic("DESCRIBE", each.name());
            String bytes = TextFormat.escapeBytes(id);
            boolean named = request.contains(bytes) || request.contains(uuid(id));
            // The origins of a topic that the user may describe are part of that topic.
            boolean origin = state.topics().values().stream()
                    .anyMatch(copy -> acls.topic("DESCRIBE", copy.name())
                            && copy.status().getOriginsList().stream()
                                    .anyMatch(from -> from.getTopic().equals(each.name())));
            // As in Kafka, an operation that is allowed returns its topic's name and id, even if Describe is denied.
            boolean operated = asked.contains(each.name())
                    && Stream.of("READ", "WRITE", "CREATE", "DELETE")
                            .anyMatch(operation -> acls.topic(operation, each.name()));
            effect(news.contains(each.name()), "see topic", each.name(), visible || seesAll || origin || operated);
            effect(
                    !named && (response.contains(bytes) || response.contains("=" + uuid(id))),
                    "see id",
                    each.name(),
                    visible || seesAll || operated);
            effect(response.contains(RECORD + uuid(id)), "read", each.name(), acls.topic("READ", each.name()));
            effect(
                    response.contains(OFFSET + uuid(id)),
                    "see offset",
                    group + " " + each.name(),
                    visible && acls.group("DESCRIBE", group));
        });
        effect(
                request.contains(topic) && response.contains(CONFIG),
                "see config",
                topic,
                acls.topic("DESCRIBE_CONFIGS", topic) || acls.topic("DESCRIBE", topic));
        state.groups()
                .keySet()
                .forEach(each ->
                        effect(news.contains(each), "see group", each, acls.group("DESCRIBE", each) || seesAll));
        effect(news.contains(BYSTANDER), "see cluster", BYSTANDER, seesAll);
    }

    private static Set<String> words(String text) {
        return WORD.matcher(text).results().map(MatchResult::group).collect(Collectors.toCollection(HashSet::new));
    }

    void checkChanges(ClusterState before, ClusterState after) {
        Set<ByteString> ids = new HashSet<>(before.topics().keySet());
        ids.addAll(after.topics().keySet());
        for (ByteString id : ids) {
            Topic was = before.topics().get(id);
            Topic now = after.topics().get(id);
            checkTopic(was, now);
            if (was != null && now != null && !was.deleted() && !now.deleted()) {
                checkSurvivor(was, now);
                before.groups()
                        .forEach((group, old) -> checkOffset(
                                group,
                                id,
                                now.name(),
                                old,
                                Objects.requireNonNull(after.groups().get(group))));
                effect(
                        !Objects.equals(
                                before.backups().get(id), after.backups().get(id)),
                        "backups",
                        now.name(),
                        acls.cluster("ALTER") || (acls.cluster("DESCRIBE") && acls.topic("READ", now.name())));
            }
        }
        before.groups()
                .forEach((group, old) -> effect(
                        !members(old)
                                .equals(members(
                                        Objects.requireNonNull(after.groups().get(group)))),
                        "members",
                        group,
                        acls.group("READ", group)));
        before.tables()
                .forEach((label, old) -> effect(
                        !old.equals(after.tables().get(label)),
                        label,
                        "the cluster",
                        acls.cluster(label.equals("defaults") ? "ALTER_CONFIGS" : "ALTER")));
    }

    /** A principal that may alter the cluster may run links, which act on their topics with the node's rights. */
    private boolean may(String operation, Topic topic) {
        return acls.topic(operation, topic.name()) || (isLinked(topic.status()) && acls.cluster("ALTER"));
    }

    private static boolean isLinked(TopicStatus status) {
        return status.getOwner().startsWith("mirror:")
                || status.getState() == TopicState.TOPIC_STATE_MIRROR
                || status.getState() == TopicState.TOPIC_STATE_PROMOTING;
    }

    private void checkTopic(@Nullable Topic was, @Nullable Topic now) {
        if (was != null) {
            effect(now == null || (now.deleted() && !was.deleted()), "delete", was.name(), may("DELETE", was));
        }
        if (now != null && was == null) {
            effect(true, "create", now.name(), may("CREATE", now));
            boolean restore = now.status().getState() == TopicState.TOPIC_STATE_RESTORING;
            effect(
                    isLinked(now.status()) || (now.status().getOriginsCount() > 0 && !restore),
                    "attach",
                    now.name(),
                    acls.cluster("ALTER"));
        } else if (now != null && was != null) {
            effect(was.deleted() && !now.deleted(), "undelete", now.name(), may("CREATE", now));
            effect(
                    !was.name().equals(now.name()),
                    "rename",
                    was.name() + " to " + now.name(),
                    may("READ", was)
                            && may("DELETE", was)
                            && may("ALTER", was)
                            && may("CREATE", now)
                            && may("WRITE", now)
                            && (was.status().getState() != TopicState.TOPIC_STATE_MIRROR || acls.cluster("ALTER")));
        }
    }

    private void checkSurvivor(Topic was, Topic now) {
        String name = was.name();
        TopicStatus old = was.status();
        TopicStatus status = now.status();
        effect(now.end() > was.end(), "append", name, may("WRITE", was));
        effect(
                now.end() < was.end() || (now.start() > was.start() && was.end() > was.start()),
                "trim",
                name,
                may("DELETE", was));
        effect(
                now.description().getPartitionsCount() != was.description().getPartitionsCount(),
                "partitions",
                name,
                may("ALTER", was));
        effect(
                !now.description().getConfigsMap().equals(was.description().getConfigsMap()),
                "configs",
                name,
                may("ALTER_CONFIGS", was));
        effect(!old.equals(status), "state", name, may("ALTER", was));
        effect(old.getCleanupHeld() && !status.getCleanupHeld(), "release", name, may("DELETE", was));
        effect(
                isLinked(old) != isLinked(status)
                        || !old.getOriginsList().equals(status.getOriginsList())
                        || (isLinked(old) && !old.getForkOffsetsList().equals(status.getForkOffsetsList())),
                "attach",
                name,
                acls.cluster("ALTER"));
        // A link's topic must hold what its source holds.
        effect(
                old.getState() == TopicState.TOPIC_STATE_MIRROR && now.end() != was.end(),
                "append to a mirror",
                name,
                acls.cluster("ALTER"));
    }

    private void checkOffset(
            String group, ByteString topicId, String topic, DescribeGroupResponse before, DescribeGroupResponse after) {
        Map<Integer, Long> was = offsets(before, topicId);
        Map<Integer, Long> now = offsets(after, topicId);
        effect(
                !was.entrySet().containsAll(now.entrySet()),
                "commit",
                group + " " + topic,
                acls.group("READ", group) && acls.topic("READ", topic));
        effect(!now.keySet().containsAll(was.keySet()), "uncommit", group + " " + topic, acls.group("DELETE", group));
    }

    private static Map<Integer, Long> offsets(DescribeGroupResponse group, ByteString topicId) {
        return group.getOffsetsList().stream()
                .filter(offset -> offset.getTopicId().equals(topicId))
                .collect(Collectors.toMap(CommittedOffset::getPartition, CommittedOffset::getOffset));
    }

    private static Set<String> members(DescribeGroupResponse group) {
        return group.getMembersList().stream().map(GroupMember::getMemberId).collect(Collectors.toSet());
    }
}
