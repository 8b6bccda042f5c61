// SPDX-License-Identifier: Apache-2.0
/** The objects of tiered storage, and the decisions about them. */
@NullMarked
package io.tidemark.engine.tier;

import org.jspecify.annotations.NullMarked;
