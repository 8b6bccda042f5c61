// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

/**
 * Describes one record of a segment file, for dumps and tools.
 *
 * @param segmentNumber its segment
 * @param position byte of the file at which it begins
 * @param kind the record type
 * @param live whether it is part of the log; false if truncated or below the log start
 * @param baseOffset offset of its first record; the log end where it has none
 * @param endOffset offset after its last record
 * @param leaderEpoch leader epoch; -1 for none
 * @param count records in the batch
 * @param sizeBytes bytes of the body
 * @param maxTimestampMs largest timestamp, milliseconds since 1970-01-01 UTC; -1 for none
 * @param producerId producer id; -1 for none
 * @param producerEpoch producer epoch; -1 for none
 * @param baseSequence sequence of the first record; -1 for none
 * @param appendMs wall clock of the append, milliseconds since 1970-01-01 UTC
 * @param detail further information; for a fault, its description
 */
public record StoredRecord(
        int segmentNumber,
        long position,
        Kind kind,
        boolean live,
        long baseOffset,
        long endOffset,
        int leaderEpoch,
        int count,
        int sizeBytes,
        long maxTimestampMs,
        long producerId,
        short producerEpoch,
        int baseSequence,
        long appendMs,
        String detail) {
    StoredRecord endingAt(long offset) {
        return new StoredRecord(
                segmentNumber,
                position,
                kind,
                live,
                baseOffset,
                offset,
                leaderEpoch,
                count,
                sizeBytes,
                maxTimestampMs,
                producerId,
                producerEpoch,
                baseSequence,
                appendMs,
                detail);
    }

    StoredRecord writtenIn(int epoch, long atMs) {
        return new StoredRecord(
                segmentNumber,
                position,
                kind,
                live,
                baseOffset,
                endOffset,
                epoch,
                count,
                sizeBytes,
                maxTimestampMs,
                producerId,
                producerEpoch,
                baseSequence,
                atMs,
                detail);
    }

    /** The record types. */
    public enum Kind {
        /** A record batch. */
        BATCH,
        /** A truncation marker. */
        TRUNCATE,
        /** A leader epoch begins. */
        EPOCH,
        /** A range of offsets without records. */
        GAP,
        /** Unreadable data. */
        FAULT
    }
}
