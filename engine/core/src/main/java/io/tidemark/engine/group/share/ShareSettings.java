// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group.share;

import io.tidemark.v1.DeadLetterAuthor;
import io.tidemark.wire.ReservedNames;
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

    /** The first record that is at most so old. */
    public record Start(long ageMs) {
        public static final Start EARLIEST = new Start(Long.MAX_VALUE);
        public static final Start LATEST = new Start(-1);
    }

    /**
     * Where a group's dead letters go.
     *
     * @param name empty for the default, which is one topic for each topic that the group reads
     * @param copiesRecords whether a dead letter has the record's key and value
     * @param authors the users whose rights the writes need, and the last one's quota; empty for the cluster's own
     * @param isMirrored whether a link has copied the configs, perhaps without the topic
     */
    public record DeadLetterTopic(
            String name, boolean copiesRecords, List<DeadLetterAuthor> authors, boolean isMirrored) {

        /** The brokers write these letters with their own rights, because only the source's readers can read them. */
        public static DeadLetterTopic byDefault(boolean copiesRecords) {
            return new DeadLetterTopic("", copiesRecords, List.of(), false);
        }

        public boolean isDefault() {
            return name.isEmpty();
        }

        /** The topic for the letters of a source topic. */
        public String nameFor(String source) {
            return isDefault() ? source + ReservedNames.DEAD_LETTER_SUFFIX : name;
        }
    }
}
