// SPDX-License-Identifier: Apache-2.0
/** Connects a broker to the object store of tiered storage, and serves the operations on that store. */
@NullMarked
package io.tidemark.tier;

import org.jspecify.annotations.NullMarked;
