// SPDX-License-Identifier: Apache-2.0
/** Parsers for text that users write: files, addresses, durations, sizes and times. */
@NullMarked
package io.tidemark.text;

import org.jspecify.annotations.NullMarked;
