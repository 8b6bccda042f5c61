// SPDX-License-Identifier: Apache-2.0
/** Decisions of a mirror link that are not a public API. No I/O, clock or thread. */
@NullMarked
package io.tidemark.mirror.sync.internal;

import org.jspecify.annotations.NullMarked;
