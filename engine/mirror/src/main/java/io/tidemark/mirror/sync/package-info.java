// SPDX-License-Identifier: Apache-2.0
/** The decisions of a mirror link: which topics and offsets to follow, and how to switch. No I/O, clock or thread. */
@NullMarked
package io.tidemark.mirror.sync;

import org.jspecify.annotations.NullMarked;
