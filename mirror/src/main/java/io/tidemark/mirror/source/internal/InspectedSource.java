// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source.internal;

import io.tidemark.v1.ListGroupConfigsResponse;
import io.tidemark.v1.TopicLifetimes;

/** The calls of the built-in sources that a link can do without. They block and fail as those of the source port do. */
public interface InspectedSource {
    /** Reads what the source has besides its listed topics and groups. What its user may not read is named in the notes. */
    Inventory inventory();

    /** Returns once the node that lists the topics has every change that the source has acknowledged, as far as it can be asked to. */
    default void catchUp() {}

    /** The configs that are set on groups, and the groups whose configs the link's user may not read. */
    default ListGroupConfigsResponse groupConfigs() {
        return ListGroupConfigsResponse.getDefaultInstance();
    }

    /** The topics that were created or deleted at or after a time. Kafka keeps no such record. */
    default TopicLifetimes lifetimes(long sinceMs) {
        return TopicLifetimes.getDefaultInstance();
    }

    /** Whether the source confirms that it has no such topic. A listing also lacks the topics that an ACL hides. */
    default boolean lacksTopic(String name) {
        return false;
    }
}
