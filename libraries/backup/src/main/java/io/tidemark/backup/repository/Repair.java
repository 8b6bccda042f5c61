// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.store.ObjectStore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a repair did or would do. It reads every object, recreates those that have a second copy, and gives up the records
 * of the others: their times are no longer listed as restorable, and the next backup copies again what the cluster has.
 *
 * @param actions one message for each of the first 1,000 changes
 * @param losses for each timeline, the range from its first to its last lost offset
 * @param lostHistory whether commits or an index were given up, and with them what only they recorded
 * @param problems what a verification still finds afterwards; in a plan, what cannot be repaired
 */
public record Repair(List<String> actions, List<Verification.Loss> losses, boolean lostHistory, List<String> problems) {
    /** Changes nothing. */
    public static Repair plan(ObjectStore store, @Nullable String passphrase) {
        return new Repairer(store, passphrase, false).run();
    }

    /** Repairs a repository. It fences a running prune, and a running backup if records are lost. It is safe to repeat. */
    public static Repair run(ObjectStore store, @Nullable String passphrase) {
        return new Repairer(store, passphrase, true).run();
    }

    /** Whether nothing is lost and no problem remains. */
    public boolean isComplete() {
        return losses.isEmpty() && !lostHistory && problems.isEmpty();
    }
}
