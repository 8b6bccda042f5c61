// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.history;

/**
 * A batch as stored in one replica's log.
 *
 * @param baseOffset its first offset
 * @param endOffset offset after its last
 * @param leaderEpoch leader epoch in which it was appended
 * @param crc checksum of its contents
 * @param producer the identity of its producer
 */
public record StoredBatch(long baseOffset, long endOffset, int leaderEpoch, int crc, Identity producer) {
    /**
     * The producer identity of a batch.
     *
     * @param producerId producer id; -1 for none
     * @param producerEpoch its epoch
     * @param baseSequence sequence of the first record
     */
    public record Identity(long producerId, int producerEpoch, int baseSequence) {}
}
