// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import com.google.protobuf.ByteString;
import io.tidemark.v1.TopicStatus;

/** Names that have a meaning for both brokers and tools. */
public final class ReservedNames {
    /** The owner of a topic that a failback or resync renamed because it had diverged. */
    public static final String DIVERGED_OWNER = "diverged";

    /** Follows a topic's name in that of the default topic for its dead letters. */
    public static final String DEAD_LETTER_SUFFIX = ".share-dlq";

    /** The prefix of the temporary topics of drills. */
    public static final String DRILL_PREFIX = "tidemark-drill-";

    /** The topic of the group coordinators. */
    public static final String OFFSETS_TOPIC = "__consumer_offsets";

    /** The topic of the transaction coordinators. */
    public static final String TRANSACTION_TOPIC = "__transaction_state";

    private ReservedNames() {}

    /**
     * Whether a restore has replaced the topic or not finished it, or a failback or resync has set it aside. No subscription to a
     * pattern gets such a topic, and no link copies it. Renaming it, or making it writable, ends that.
     */
    public static boolean isDiscarded(String name, ByteString topicId, TopicStatus status) {
        return DiscardedTopics.contain(name, topicId, status);
    }

    /** The name that a topic had before a restore, a failback or a resync replaced it; otherwise its own. */
    public static String formerName(String name) {
        return name.replaceFirst("\\.(replaced-[A-Za-z0-9-]+|diverged\\.\\d+)$", "");
    }

    /** Whether brokers keep the name for a topic of their own. Any other topic is ordinary, however its name begins. */
    public static boolean isInternalTopic(String name) {
        return name.equals(OFFSETS_TOPIC) || name.equals(TRANSACTION_TOPIC);
    }
}
