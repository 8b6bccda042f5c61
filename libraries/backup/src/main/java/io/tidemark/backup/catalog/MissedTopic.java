// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Times at which the cluster had, or may have had, a topic that no listing of the backup shows for them.
 *
 * @param id null if the topic is unknown; the times can then stand for any number of topics
 * @param names the topic's first name, and its last if that differs; empty if the topic is unknown, or if the entry only
 *     marks a deletion that the controller dated ahead
 */
public record MissedTopic(Cause cause, @Nullable UUID id, List<String> names, Window times) {
    /** Why the listings lack it. */
    public enum Cause {
        /** It was created or undeleted after one listing, and the next one has it. */
        NEW,
        /** It was deleted before the next listing. */
        DELETED,
        /** It was deleted before the next listing, and the backup's filter would have left it out. */
        UNSELECTED,
        /** The cluster was below feature level 11, and recorded no deletions. */
        UNRECORDED,
        /** At one of these times, the cluster may have started from older data, and so lost its latest topics and records. */
        ROLLED_BACK,
        /** The cluster has no record of these times. It was stopped, or it started from older data at their end. */
        STOPPED
    }

    public MissedTopic {
        names = List.copyOf(names);
    }
}
