// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import com.google.protobuf.ByteString;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicStatus;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes the topics of {@link ReservedNames#isDiscarded}. */
final class DiscardedTopics {
    private static final Pattern DIVERGED = Pattern.compile("\\.diverged\\.\\d+$");
    private static final Pattern REPLACED = Pattern.compile("\\.replaced-([0-9a-f]{8})$");

    private DiscardedTopics() {}

    /** The name alone proves nothing, because a user may choose it too. */
    static boolean contain(String name, ByteString topicId, TopicStatus status) {
        return switch (status.getState()) {
            case TOPIC_STATE_RESTORING -> true;
            case TOPIC_STATE_READ_ONLY -> isDiverged(name, status) || isReplaced(name, topicId, status);
            case TOPIC_STATE_MIRROR -> isReplaced(name, topicId, status);
            default -> false;
        };
    }

    /** A restore of such a topic becomes its owner. */
    private static boolean isDiverged(String name, TopicStatus status) {
        return (status.getOwner().equals(ReservedNames.DIVERGED_OWNER)
                        || status.getOwner().startsWith("restore:"))
                && DIVERGED.matcher(name).find();
    }

    /** The name has the start of the topic's id, or of its original's if it is a copy. */
    private static boolean isReplaced(String name, ByteString topicId, TopicStatus status) {
        Matcher suffix = REPLACED.matcher(name);
        if (!suffix.find()) {
            return false;
        }
        ByteString start = ByteString.copyFrom(HexFormat.of().parseHex(suffix.group(1)));
        return Stream.concat(
                        Stream.of(topicId), status.getOriginsList().stream().map(TopicOrigin::getTopicId))
                .anyMatch(id -> id.startsWith(start));
    }
}
