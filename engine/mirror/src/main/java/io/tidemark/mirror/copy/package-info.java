// SPDX-License-Identifier: Apache-2.0
/** Decides what a broker fetches from source clusters and imports. Pure: no I/O, clock or thread. */
@NullMarked
package io.tidemark.mirror.copy;

import org.jspecify.annotations.NullMarked;
