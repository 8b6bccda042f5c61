// SPDX-License-Identifier: Apache-2.0
/** Bounds the connections of any protocol that have not logged in or sent their request yet. */
@NullMarked
package io.tidemark.engine.transport.pending;

import org.jspecify.annotations.NullMarked;
