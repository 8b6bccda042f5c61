// SPDX-License-Identifier: Apache-2.0
/** Throttles and validates the fetches of followers. */
@NullMarked
package io.tidemark.engine.runtime.internal.fetch;

import org.jspecify.annotations.NullMarked;
