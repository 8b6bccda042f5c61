// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

/** One of the two clusters. */
enum Side {
    EAST,
    WEST;

    Side other() {
        return this == EAST ? WEST : EAST;
    }
}
