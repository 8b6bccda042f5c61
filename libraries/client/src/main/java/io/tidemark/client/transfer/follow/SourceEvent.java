// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer.follow;

/** What a response shows about a source partition. */
public enum SourceEvent {
    /** The batches, possibly none, continue the copy. */
    RECORDS,
    /** The source has deleted offsets that the copy has not read. */
    TRIMMED,
    /** Compaction may have removed an unread tombstone, so that the copy would keep a deleted key. */
    TOMBSTONES_EXPIRED,
    /** The leader's log ends or diverges below the end of the copy, as after an unclean election. */
    TRUNCATED,
    /** The source has other records at copied offsets, or none, as after a start from older data. */
    ROLLED_BACK,
    /** A broker has restarted with records that had been deleted. */
    START_RECEDED,
    /** The topic's id is gone: the topic was deleted or recreated. */
    TOPIC_GONE,
    /** The read failed. */
    UNAVAILABLE,
    /** A broker contradicts the copy, but it may have been replaced as the leader. */
    STALE_LEADER,
    /** The histories are being compared. Read again. */
    CHECKING,
    /** The response had no room for the batch to compare. Read again after a pause. */
    WAITING,
    /** The source ends below the copy, which a new leader's high watermark can do briefly. Read again after a pause. */
    SHORTER,
    /** The source still has the copied history. */
    VERIFIED,
    /** Compaction has removed the evidence of the history, or copied offsets whose unread replacements the source has lost. */
    EVIDENCE_COMPACTED,
    /** The histories cannot be compared, because the source has deleted every copied offset. */
    EVIDENCE_DELETED
}
