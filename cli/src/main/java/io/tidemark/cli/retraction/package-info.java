// SPDX-License-Identifier: Apache-2.0
/** The commands that hide or revert bad writes. */
@NullMarked
package io.tidemark.cli.retraction;

import org.jspecify.annotations.NullMarked;
