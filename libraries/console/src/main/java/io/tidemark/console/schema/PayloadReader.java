// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.schema;

import java.io.IOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.math.BigInteger;

/** Reads the payloads of one schema. Thread-safe. */
interface PayloadReader {
    /** How deeply a record's values may be nested. */
    int DEPTH_MAX = 64;

    /** Printing a number takes more than linear time. */
    int DECIMAL_BYTES_MAX = 128;

    String format();

    /** Writes the bytes from {@code start} to the end as JSON on one line. */
    void toJson(byte[] bytes, int start, Writer out) throws IOException;

    /** A decimal as a JSON number. It has an exponent only if the zeros would far exceed the digits that a record can have. */
    static String decimal(byte[] unscaled, int scale) {
        BigDecimal number = new BigDecimal(new BigInteger(unscaled), scale);
        return Math.abs((long) scale) <= 3 * DECIMAL_BYTES_MAX ? number.toPlainString() : number.toString();
    }

    static void checkDepth(int depth) throws UndecodableException {
        if (depth > DEPTH_MAX) {
            throw new UndecodableException("the record is nested more than " + DEPTH_MAX + " levels deep");
        }
    }
}
