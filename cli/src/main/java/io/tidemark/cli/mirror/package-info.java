// SPDX-License-Identifier: Apache-2.0
/** The commands that manage mirror links and switch between clusters. */
@NullMarked
package io.tidemark.cli.mirror;

import org.jspecify.annotations.NullMarked;
