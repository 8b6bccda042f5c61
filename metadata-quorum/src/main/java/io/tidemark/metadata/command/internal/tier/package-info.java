// SPDX-License-Identifier: Apache-2.0
/** The commands of tiered storage. Not a public API. */
@NullMarked
package io.tidemark.metadata.command.internal.tier;

import org.jspecify.annotations.NullMarked;
