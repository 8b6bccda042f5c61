// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import org.jspecify.annotations.Nullable;

/**
 * The result of checking a batch's producer sequence.
 *
 * @param error why it must be rejected; null when it may be appended or is a duplicate
 * @param isDuplicate whether it is in the log already
 * @param baseOffset for a duplicate: offset of its first record
 * @param endOffset for a duplicate: offset after its last record
 */
record SequenceCheck(@Nullable ReplicaError error, boolean isDuplicate, long baseOffset, long endOffset) {
    private static final SequenceCheck NEXT = new SequenceCheck(null, false, -1, -1);

    static SequenceCheck next() {
        return NEXT;
    }

    static SequenceCheck rejected(ReplicaError error) {
        return new SequenceCheck(error, false, -1, -1);
    }

    static SequenceCheck duplicate(long baseOffset, long endOffset) {
        return new SequenceCheck(null, true, baseOffset, endOffset);
    }
}
