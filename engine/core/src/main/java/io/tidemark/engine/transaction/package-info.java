// SPDX-License-Identifier: Apache-2.0
/** The transaction coordinator as a pure state machine: inputs are method calls, and outputs are effects. */
@NullMarked
package io.tidemark.engine.transaction;

import org.jspecify.annotations.NullMarked;
