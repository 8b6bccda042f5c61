// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

/**
 * The transactional part of one producer's state in a partition. Each field is -1 if there is no such thing.
 *
 * @param openOffset first offset of its open transaction
 * @param markerNumber transaction number of its last marker
 * @param markerOffset offset of that marker
 */
public record ProducerTransaction(long openOffset, long markerNumber, long markerOffset) {
    /** For a producer that has used no transactions. */
    public static final ProducerTransaction NONE = new ProducerTransaction(-1, -1, -1);

    /** Whether the producer has records that await a marker. */
    public boolean isOpen() {
        return openOffset >= 0;
    }

    ProducerTransaction openAt(long offset) {
        return new ProducerTransaction(offset, markerNumber, markerOffset);
    }
}
