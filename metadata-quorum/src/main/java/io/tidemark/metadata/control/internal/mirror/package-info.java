// SPDX-License-Identifier: Apache-2.0
/** Decisions on mirror links and topic states. */
@NullMarked
package io.tidemark.metadata.control.internal.mirror;

import org.jspecify.annotations.NullMarked;
