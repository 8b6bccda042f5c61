// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

/** Which records of transactions a consumer reads. Records outside transactions are read at both levels. */
public enum IsolationLevel {
    /** Only those of committed transactions. A partition ends at its last stable offset, before the oldest open transaction. */
    READ_COMMITTED,
    /** Also those of open and aborted transactions. A partition ends at its high watermark. */
    READ_UNCOMMITTED
}
