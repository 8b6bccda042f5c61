// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.ReservedNames;

/** The topics that no link copies, whatever its filters select: discarded ones, and copies that a link has left behind. */
public final class UnlistedStates {
    private UnlistedStates() {}

    public static boolean contain(TopicDescription topic) {
        return ReservedNames.isDiscarded(topic.getName(), topic.getTopicId(), topic.getStatus())
                || isLeftBehind(topic.getStatus());
    }

    public static boolean contain(TopicImage topic) {
        return ReservedNames.isDiscarded(topic.name(), Uuids.toBytes(topic.topicId()), topic.status())
                || isLeftBehind(topic.status());
    }

    private static boolean isLeftBehind(TopicStatus status) {
        return status.getState() == TopicState.TOPIC_STATE_READ_ONLY
                && status.getOwner().equals(ReservedNames.DIVERGED_OWNER);
    }
}
