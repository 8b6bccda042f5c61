// SPDX-License-Identifier: Apache-2.0
/** Runs the commands, snippets and example projects of the manual. */
@NullMarked
package io.tidemark.manual;

import org.jspecify.annotations.NullMarked;
