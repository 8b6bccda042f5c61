// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

/** What a partition's leader has yet to confirm. */
public enum RecoveryState {
    /** Normal. */
    RECOVERED,
    /** The leader was elected uncleanly and has not confirmed its log yet (KIP-704). */
    RECOVERING,
    /** The topic has become flushed, and the records that were committed before may not be on disk yet (R59). */
    UNFLUSHED
}
