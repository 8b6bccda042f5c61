// SPDX-License-Identifier: Apache-2.0
/** Connects a broker to the object store of tiered storage, and serves the operations on that store. Not a public API. */
@NullMarked
package io.tidemark.tier.internal;

import org.jspecify.annotations.NullMarked;
