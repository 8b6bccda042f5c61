// SPDX-License-Identifier: Apache-2.0
/** Runs tiered storage in a broker: uploads, reads and the deletion of objects. Not a public API. */
@NullMarked
package io.tidemark.engine.runtime.internal.tier;

import org.jspecify.annotations.NullMarked;
