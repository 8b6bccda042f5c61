// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

/**
 * The state of a leader's log when it requests a grant.
 *
 * @param endOffset nothing is written below it under this grant
 * @param openOffset the producer's first record that has no marker; -1 if there is none
 */
public record GrantPosition(long endOffset, long openOffset) {
    /** The transaction's records can be at any offset. */
    public static final GrantPosition UNKNOWN = new GrantPosition(0, -1);
}
