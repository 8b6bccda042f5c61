// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.LogStore.StoredLog;
import java.util.List;

/**
 * The result of verifying a log.
 *
 * @param clean whether it is unchanged since a clean close
 * @param damaged whether it is corrupt or has lost fsynced records
 * @param logStartOffset first offset
 * @param logEndOffset offset after the last record
 * @param lastEpoch the newest leader epoch; -1 for none
 * @param segments number of segments
 * @param sizeBytes bytes of live batches
 * @param faults inconsistencies found, one line each
 */
public record LogVerdict(
        StoredLog log,
        boolean clean,
        boolean damaged,
        long logStartOffset,
        long logEndOffset,
        int lastEpoch,
        int segments,
        long sizeBytes,
        List<String> faults) {
    /** Whether no corruption or inconsistency was found. */
    public boolean isSound() {
        return !damaged && faults.isEmpty();
    }
}
