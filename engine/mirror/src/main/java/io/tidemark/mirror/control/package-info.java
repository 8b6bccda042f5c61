// SPDX-License-Identifier: Apache-2.0
/** The mirror's control plane: it serves the admin RPCs and carries out the decisions of {@code io.tidemark.mirror.sync}. */
@NullMarked
package io.tidemark.mirror.control;

import org.jspecify.annotations.NullMarked;
