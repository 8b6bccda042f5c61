// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

/** What the copier of a partition is doing. */
public enum CopyState {
    /** The source has not responded since this broker became the leader. */
    STARTING,
    /** Copying, or waiting for new records. */
    COPYING,
    /** The link is paused. */
    PAUSED,
    /** The source partition cannot be read; retrying. */
    SOURCE_UNAVAILABLE,
    /** The local partition cannot be written; retrying. */
    TARGET_UNAVAILABLE,
    /** The source topic was deleted. Copying resumes if it is undeleted. */
    SOURCE_DELETED,
    /** Another topic has the source topic's name. Copying resumes if the original is undeleted. */
    SOURCE_RECREATED,
    /** The source lost records that were already copied. Stopped permanently. */
    SOURCE_TRUNCATED,
    /** The source may have removed tombstones that were not copied. Stopped permanently. */
    TOMBSTONES_EXPIRED,
    /** The next batch is too large, corrupt or of an old format; retrying slowly. */
    BATCH_REJECTED,
    /** The source has records below the start of the copy. New records are still copied. */
    SOURCE_STARTS_EARLIER;

    /** Whether copying is unlikely to continue without an operator. */
    public boolean isStopped() {
        return switch (this) {
            case STARTING, COPYING, PAUSED, SOURCE_UNAVAILABLE, TARGET_UNAVAILABLE -> false;
            case SOURCE_DELETED,
                    SOURCE_RECREATED,
                    SOURCE_TRUNCATED,
                    TOMBSTONES_EXPIRED,
                    BATCH_REJECTED,
                    SOURCE_STARTS_EARLIER -> true;
        };
    }
}
