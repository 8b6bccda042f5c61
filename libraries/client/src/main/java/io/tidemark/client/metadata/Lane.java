// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

/** The kind of traffic on a connection. Each lane has its own, so that bulk reads never delay acknowledgements. */
public enum Lane {
    /** Writes and their acknowledgements. */
    PRODUCE,
    /** Reads. */
    FETCH,
    /** Everything else: metadata, administration, producer ids. */
    CONTROL
}
