// SPDX-License-Identifier: Apache-2.0
/** The objects of tiered storage, and the decisions about them. Not a public API. */
@NullMarked
package io.tidemark.engine.tier.internal;

import org.jspecify.annotations.NullMarked;
