// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client;

/** Whether the records of a failed write reached the log. */
public enum Outcome {
    /** The records were not written, and this attempt will not write them later. Resending is safe. */
    NOT_WRITTEN,
    /** The records may have been written. Resending can duplicate them. */
    UNKNOWN,
    /** The records were written. */
    WRITTEN
}
