// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static io.tidemark.v1.TopicState.TOPIC_STATE_UNSPECIFIED;
import static io.tidemark.v1.TopicState.TOPIC_STATE_WRITABLE;

import io.tidemark.v1.TopicState;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A topic as its cluster describes it.
 *
 * @param origin the id of the topic that it was last copied from
 * @param truncatedMs when a failback last truncated it; 0 if none has
 */
record Listing(
        UUID id,
        String name,
        int partitions,
        TopicState state,
        boolean held,
        @Nullable UUID origin,
        long truncatedMs) {
    /** A topic that is no copy. */
    Listing(UUID id, String name, int partitions) {
        this(id, name, partitions, TOPIC_STATE_WRITABLE, false, null, 0);
    }

    boolean isWritable() {
        return state == TOPIC_STATE_UNSPECIFIED || state == TOPIC_STATE_WRITABLE;
    }

    boolean isMirror() {
        return state == TOPIC_STATE_MIRROR;
    }

    boolean isDiverged() {
        return !family().equals(name);
    }

    /** The name under which its records were written. */
    String family() {
        return name.replaceAll("\\.diverged\\.\\d+", "");
    }

    @Override
    public String toString() {
        return name + "/" + id.toString().substring(0, 4) + " "
                + (isWritable() ? "WRITABLE" : state.name().replace("TOPIC_STATE_", ""));
    }
}
