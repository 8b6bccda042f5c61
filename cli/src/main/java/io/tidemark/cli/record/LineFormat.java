// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.record;

import io.tidemark.client.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** Turns the lines of an input into records. */
interface LineFormat {
    /**
     * Returns the record of a line, or null if the line is to be skipped.
     *
     * @param lineNumber position in the input, from 1
     * @throws CommandException if the line is invalid
     */
    @Nullable
    ProducerRecord read(byte[] line, long lineNumber);
}
