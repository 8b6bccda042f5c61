// SPDX-License-Identifier: Apache-2.0
/** A broker's part in the leader-loss drill. */
@NullMarked
package io.tidemark.engine.drill;

import org.jspecify.annotations.NullMarked;
