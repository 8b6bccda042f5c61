// SPDX-License-Identifier: Apache-2.0
/** The decisions of tiered storage. Not a public API. */
@NullMarked
package io.tidemark.metadata.control.internal.tier;

import org.jspecify.annotations.NullMarked;
