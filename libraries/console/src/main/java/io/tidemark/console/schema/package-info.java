// SPDX-License-Identifier: Apache-2.0
/** Decodes records that were written with a schema registry into JSON text, for the console and {@code tidemark consume}. */
@NullMarked
package io.tidemark.console.schema;

import org.jspecify.annotations.NullMarked;
