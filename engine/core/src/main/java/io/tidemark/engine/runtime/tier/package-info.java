// SPDX-License-Identifier: Apache-2.0
/** Runs tiered storage in a broker: uploads, reads and the deletion of objects. */
@NullMarked
package io.tidemark.engine.runtime.tier;

import org.jspecify.annotations.NullMarked;
