// SPDX-License-Identifier: Apache-2.0
/** What the parts of a node share about its files. Not a public API. */
@NullMarked
package io.tidemark.disk.internal;

import org.jspecify.annotations.NullMarked;
