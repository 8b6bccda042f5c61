// SPDX-License-Identifier: Apache-2.0
/** Metadata tables and rules that several modules share. Not a public API. */
@NullMarked
package io.tidemark.metadata.image.internal;

import org.jspecify.annotations.NullMarked;
