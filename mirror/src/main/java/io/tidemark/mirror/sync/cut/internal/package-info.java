// SPDX-License-Identifier: Apache-2.0
/** The evidence that a link stores with its cut. It is not a public API. No I/O, clock or thread. */
@NullMarked
package io.tidemark.mirror.sync.cut.internal;

import org.jspecify.annotations.NullMarked;
