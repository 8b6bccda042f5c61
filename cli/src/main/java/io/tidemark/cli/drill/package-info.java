// SPDX-License-Identifier: Apache-2.0
/** Commands that rehearse a recovery and measure it. */
@NullMarked
package io.tidemark.cli.drill;

import org.jspecify.annotations.NullMarked;
