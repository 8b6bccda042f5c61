// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import com.google.protobuf.ByteString;
import io.tidemark.v1.ListGroupConfigsResponse;
import io.tidemark.v1.ListRetractionsRequest;
import io.tidemark.v1.Quota;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicLifetimes;
import io.tidemark.v1.TopicStatus;
import io.tidemark.v1.UserRecord;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** The calls of the built-in sources that a link can do without. They block and fail as those of the source port do. */
public interface InspectedSource {
    /** Reads what the source has besides its listed topics and groups. What its user may not read is named in the notes. */
    Inventory inventory();

    /** Returns once the node that lists the topics has every change that the source has acknowledged, as far as it can be asked to. */
    default void catchUp() {}

    /** The configs that are set on groups, and the groups whose configs the link's user may not read. */
    ListGroupConfigsResponse groupConfigs();

    /** The topics that were created or deleted at or after a time. Kafka keeps no such record. */
    default TopicLifetimes lifetimes(long sinceMs) {
        return TopicLifetimes.getDefaultInstance();
    }

    /** The users with their verifiers, which an administrator lacks; nothing if the source cannot export them, as Kafka cannot. */
    default Optional<List<UserRecord>> users() {
        return Optional.empty();
    }

    /** The quotas of users and client ids. */
    List<Quota> quotas();

    /** The keys of what the source's own links carry from a cluster. Copying that back would undo changes. */
    default Set<ByteString> carriedFrom(String clusterId) {
        return Set.of();
    }

    /** A status with the promotions and offset gaps of a topic as of the last listing, and whether it awaited retractions. Kafka has none. */
    default TopicStatus history(UUID topicId) {
        return TopicStatus.getDefaultInstance();
    }

    /** Whether the source confirms that it has no such topic. A listing also lacks the topics that an ACL hides. */
    default boolean lacksTopic(String name) {
        return false;
    }

    /** The retractions of the topics that the link's user may describe. Kafka has none. */
    default List<Retraction> retractions(ListRetractionsRequest request) {
        return List.of();
    }
}
