// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.segment;

/**
 * Corrupt bytes of a segment, whose offsets are known from the intact records around them. Both ranges are half-open.
 *
 * @param fromPosition where the first corrupt record's header was
 * @param toPosition where the next intact record's header is, or the aligned end of the segment
 * @param isFramed whether it is one batch with an intact envelope
 */
public record CorruptRange(
        long fromPosition, long toPosition, long fromOffset, long toOffset, boolean isFramed, Fate fate) {

    /** What the attempts to repair it have shown. */
    public enum Fate {
        PENDING,
        /** Another replica may still have the records. */
        OVERDUE,
        LOST
    }

    CorruptRange with(Fate next) {
        return new CorruptRange(fromPosition, toPosition, fromOffset, toOffset, isFramed, next);
    }

    public boolean covers(long position) {
        return fromPosition <= position && position < toPosition;
    }

    public String describe() {
        return "the records at offsets [" + fromOffset + ", " + toOffset + ") are corrupt";
    }
}
