// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Where a topic is restored to.
 *
 * @param name the topic's final name
 * @param workingName its name until it is verified; differs while the topic that it replaces holds the final name
 * @param owner identifies the planned content, so that only the same restore can resume
 * @param topicId the topic that an earlier attempt created, if any
 * @param replaced the topic that has to give up the name, if any
 */
public record Destination(
        Action action,
        String name,
        String workingName,
        String owner,
        @Nullable UUID topicId,
        @Nullable Replaced replaced) {
    /** What remains to be done. */
    public enum Action {
        /** Create the topic and import everything. */
        CREATE,
        /** Continue an interrupted attempt at the log ends. */
        RESUME,
        /** Nothing: an earlier attempt completed. */
        DONE
    }

    /** An existing topic, its owner, and the name under which it is kept. */
    public record Replaced(UUID topicId, String owner, String newName) {}

    /** Whether the topic to replace is the result of an earlier run of the same restore. */
    public boolean replacesOwnResult() {
        return replaced != null
                && RestoreOwner.parse(replaced.owner())
                        .map(RestoreOwner::content)
                        .equals(RestoreOwner.parse(owner).map(RestoreOwner::content));
    }
}
