// SPDX-License-Identifier: Apache-2.0
/** Operations on transactions, independent of the protocol that carries them. */
@NullMarked
package io.tidemark.engine.request.transaction;

import org.jspecify.annotations.NullMarked;
