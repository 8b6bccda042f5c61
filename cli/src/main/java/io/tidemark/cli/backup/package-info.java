// SPDX-License-Identifier: Apache-2.0
/** The {@code tidemark backup} commands. */
@NullMarked
package io.tidemark.cli.backup;

import org.jspecify.annotations.NullMarked;
