// SPDX-License-Identifier: Apache-2.0
/** The commands on the object store of tiered storage. */
@NullMarked
package io.tidemark.cli.tier;

import org.jspecify.annotations.NullMarked;
