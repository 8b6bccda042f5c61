// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

/** Receives the progress of a restore, often, on the thread that runs it. */
@FunctionalInterface
public interface RestoreProgress {
    /** Ignores the progress. */
    RestoreProgress NONE = (phase, doneBytes, totalBytes) -> {};

    /** The two passes over the data. */
    enum Phase {
        /** From the repository into the cluster. */
        IMPORT,
        /** Back from the cluster, to compare hashes. */
        VERIFY
    }

    /** Reports approximate sizes. Each phase counts from zero. */
    void update(Phase phase, long doneBytes, long totalBytes);
}
