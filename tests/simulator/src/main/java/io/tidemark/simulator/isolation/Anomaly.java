// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.isolation;

/** The anomalies that a transactional history must not contain. */
public enum Anomaly {
    /** G1a: a reader saw a value of a transaction that did not commit. */
    ABORTED_READ,
    /** Only some of a transaction's writes are visible. */
    TORN_TRANSACTION,
    /** None of the writes of a committed transaction is visible. */
    LOST_WRITE,
    /** A value is visible at two offsets. */
    DUPLICATE_WRITE,
    /** A reader saw a value that nobody wrote to that partition. */
    UNEXPECTED_VALUE,
    /** A value was acknowledged or read at another offset than its final one. */
    INCONSISTENT_OFFSET,
    /** A reader passed over a committed record, or got records out of order. */
    SKIPPED_RECORD,
    /** One producer's writes are in a partition in another order than it sent them. */
    REORDERED_WRITE,
    /** G1c made only of reads: transactions saw each other's writes, or one saw its own. */
    READ_CYCLE,
    /** The last stable offset stayed below the high watermark after every transaction should have ended. */
    STUCK_STABLE_OFFSET,
    /** A group's offsets do not match the transactions that committed: input was repeated or skipped. */
    OFFSETS_DISAGREE
}
