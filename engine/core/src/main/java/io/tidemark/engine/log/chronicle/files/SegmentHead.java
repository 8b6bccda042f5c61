// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * The bytes before the first record of a segment, as the queue leaves them once it has written that record: its header and two
 * index pages. {@code SegmentHeadTest} compares them with the library's.
 *
 * <p>The index pages are a quarter of the usual size, which the queue reads from the header. A small segment therefore fits in
 * two disk pages and has no hole that a mapped write could hit.
 */
public final class SegmentHead {
    /** The entries in an index page. Two levels of them cover more records than a segment may have. */
    public static final int INDEX_COUNT = 256;

    /** Also the position of the first record's header. */
    public static final int BYTES = 0x1110;

    private static final int INDEX_AT = 0x8f0;

    private static final String HEADER = "c1000040b906686561646572b60853435153746f726582aa000000"
            // writePosition: the last record's position, then the same with its number
            + "cd7772697465506f736974696f6e8e01000000008d02000000000000000200000000000000"
            + "10110000000000000000000010110000"
            // indexing: indexCount, indexSpacing, index2Index and lastIndex
            + "c8696e646578696e67b60c53435153496e646578696e67824c000000"
            + "ca696e646578436f756e74a50001"
            + "cc696e64657853706163696e67a50004"
            + "cb696e64657832496e6465788fa7c800000000000000"
            + "c96c617374496e6465788e00000000a70004000000000000"
            // dataFormat
            + "ca64617461466f726d6174a101000000";

    // Each page: its document header and name, its capacity, the entries in use, and its first entry.
    private static final String INDEX_OF_INDEXES =
            "24080040b90b696e64657832696e6465788e01000000008d" + "00010000000000000100000000000000f008000000000000";
    private static final String INDEX =
            "1c080040b905696e6465788f8f8f8f8d" + "000100000000000001000000000000001011000000000000";

    private static final ByteBuffer ALL = ByteBuffer.allocateDirect(BYTES)
            .put(0, HexFormat.of().parseHex(HEADER + INDEX_OF_INDEXES))
            .put(INDEX_AT, HexFormat.of().parseHex(INDEX));

    private SegmentHead() {}

    public static ByteBuffer bytes() {
        return ALL.asReadOnlyBuffer();
    }
}
