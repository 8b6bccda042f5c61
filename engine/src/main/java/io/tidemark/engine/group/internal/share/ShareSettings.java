// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group.internal.share;

import io.tidemark.v1.DeadLetterAuthor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The configs in force for one share group.
 *
 * @param start where the group begins in a partition that it has no state for
 * @param maxLocks no further batch is acquired while so many offsets lie between the start offset and the first undelivered record
 * @param deadLetters null if the group has no dead-letter topic
 */
public record ShareSettings(
        Start start,
        boolean readsCommitted,
        int lockDurationMs,
        int deliveryCountLimit,
        int maxLocks,
        boolean allowsRenewal,
        int heartbeatIntervalMs,
        @Nullable DeadLetterTopic deadLetters) {

    /** Kafka's defaults. */
    public static final ShareSettings DEFAULTS =
            new ShareSettings(Start.LATEST, false, 30_000, 5, 2_000, true, 5_000, null);

    /** The first record that is at most so old. */
    public record Start(long ageMs) {
        public static final Start EARLIEST = new Start(Long.MAX_VALUE);
        public static final Start LATEST = new Start(-1);
    }

    /**
     * Where a group's dead letters go.
     *
     * @param copiesRecords whether a dead letter has the record's key and value
     * @param authors the users whose rights the writes need, and the last one's quota; empty for the cluster's own
     * @param isMirrored whether a link has copied the configs, perhaps without the topic
     */
    public record DeadLetterTopic(
            String name, boolean copiesRecords, List<DeadLetterAuthor> authors, boolean isMirrored) {}
}
