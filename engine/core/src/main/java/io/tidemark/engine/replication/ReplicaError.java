// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

/** The reason the replication core rejected a request. {@code errors.proto} describes each value's effect on a write. */
public enum ReplicaError {
    /** Not the leader. */
    NOT_LEADER_OR_FOLLOWER,
    /** The request's leader epoch is older. */
    FENCED_LEADER_EPOCH,
    /** The request's leader epoch is newer, or the sender is not in the assignment. */
    UNKNOWN_LEADER_EPOCH,
    /** The partition has no leader. */
    LEADER_NOT_AVAILABLE,
    /** Fewer in-sync replicas than the minimum; nothing was written. */
    NOT_ENOUGH_REPLICAS,
    /** The in-sync replicas fell below the minimum after the append. */
    NOT_ENOUGH_REPLICAS_AFTER_APPEND,
    /** The time limit passed. */
    REQUEST_TIMED_OUT,
    /** The sequence does not follow the last one. */
    OUT_OF_ORDER_SEQUENCE,
    /** A batch with these sequences was written, but neither its records nor their digest is left to compare. */
    DUPLICATE_SEQUENCE,
    /** No state of the producer, and the sequence is not 0. */
    UNKNOWN_PRODUCER_ID,
    /** A newer epoch of the producer has written. */
    INVALID_PRODUCER_EPOCH,
    /** Outside the log. */
    OFFSET_OUT_OF_RANGE,
    /** Cannot be answered yet. */
    OFFSET_NOT_AVAILABLE,
    /** The fetching broker's epoch is older than the latest known one. */
    STALE_BROKER_EPOCH,
    /** The log failed. */
    LOG_OFFLINE,
    /** The requested batch is corrupt, and no other replica is in sync. */
    CORRUPT_BATCH,
    /** The disk reserve would be used. */
    DISK_FULL,
    /** The topic's state allows no producers. */
    TOPIC_NOT_WRITABLE,
    /** The topic's state or owner does not allow this import. */
    IMPORT_FENCED,
    /** The log does not end where the import expects. */
    UNEXPECTED_LOG_END,
    /** The batch has no grant, or the batch is plain and its producer has a transaction open. */
    INVALID_TRANSACTION_STATE,
    /** A promoted copy has forgotten the producer, so it cannot tell whether the batch is a retry. */
    INVALID_PRODUCER_ID_MAPPING
}
