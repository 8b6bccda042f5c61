// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static io.tidemark.v1.TopicState.TOPIC_STATE_PROMOTING;
import static io.tidemark.v1.TopicState.TOPIC_STATE_RESTORING;
import static io.tidemark.v1.TopicState.TOPIC_STATE_UNSPECIFIED;

import io.tidemark.v1.TopicState;
import java.util.Locale;

/** Properties of topic states. */
public final class TopicStates {
    private TopicStates() {}

    /** The name of a state in messages, such as "read-only". */
    public static String label(TopicState state) {
        return state == TOPIC_STATE_UNSPECIFIED
                ? "writable"
                : state.name().replace("TOPIC_STATE_", "").replace('_', '-').toLowerCase(Locale.ROOT);
    }

    /** Whether a log in this state is a copy that its owner fills, or is still being promoted from one. */
    public static boolean isCopy(TopicState state) {
        return state == TOPIC_STATE_RESTORING || state == TOPIC_STATE_MIRROR || state == TOPIC_STATE_PROMOTING;
    }
}
