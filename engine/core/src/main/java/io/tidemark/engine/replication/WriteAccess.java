// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

/**
 * Who may append to a partition. The mode changes only with the leader epoch.
 *
 * @param owner the only importer that is accepted
 * @param truncation the records that a failback has voided
 * @param forkOffset the batches below it were copied, or written before another cluster took the writes; 0 if there are none
 * @param resumeOffset the lowest offset that a new record may get; 0 in a mode that leads to no writes, and {@link Long#MAX_VALUE}
 *     while a promotion has yet to record it
 */
public record WriteAccess(Mode mode, String owner, Truncation truncation, long forkOffset, long resumeOffset) {

    /** The records from the offset on are void if their leader epoch is lower than this one. */
    public record Truncation(long offset, int leaderEpoch) {
        /** Voids nothing. */
        public static final Truncation NONE = new Truncation(0, -1);
    }

    /** A partition that producers have always written. */
    public static final WriteAccess WRITABLE = new WriteAccess(Mode.PRODUCE, "", WriteAccess.Truncation.NONE, 0, 0);

    /** The source of appends. */
    public enum Mode {
        /** Producers. */
        PRODUCE,
        /** The owner's imports. */
        IMPORT,
        /** No writer may append. */
        SEALED,
        /** No writer may append while the partition switches from imports to producers. */
        PROMOTING;

        boolean isClosed() {
            return this == SEALED || this == PROMOTING;
        }

        /** Whether the next batch may still bring the source's arrival time. */
        boolean followsSource() {
            return this == IMPORT || this == PROMOTING;
        }
    }
}
