// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source.internal;

import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.ReservedNames;

/** The states in which no link copies a topic, whatever its filters select. */
public final class UnlistedStates {
    private UnlistedStates() {}

    /** Whether the topic is being restored, or was set aside by a failback or resync. */
    public static boolean contain(TopicStatus status) {
        return status.getState() == TopicState.TOPIC_STATE_RESTORING
                || (status.getState() == TopicState.TOPIC_STATE_READ_ONLY
                        && status.getOwner().equals(ReservedNames.DIVERGED_OWNER));
    }
}
