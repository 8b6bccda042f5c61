// SPDX-License-Identifier: Apache-2.0
/** The commands on transactions. */
@NullMarked
package io.tidemark.cli.transaction;

import org.jspecify.annotations.NullMarked;
