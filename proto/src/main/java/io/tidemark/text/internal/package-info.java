// SPDX-License-Identifier: Apache-2.0
/** Text helpers that several modules share. Not a public API. */
@NullMarked
package io.tidemark.text.internal;

import org.jspecify.annotations.NullMarked;
