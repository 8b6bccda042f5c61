// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.LogStore.StoredLog;

/** Notified of corruption that the scrubber finds. Called on the scrubber thread. */
@FunctionalInterface
public interface DamageListener {
    /**
     * Reports a corrupt log. The log stays open; its next open keeps the records below the corruption and reports it
     * again.
     *
     * @param detail a one-line description
     */
    void onDamage(StoredLog log, String detail);
}
