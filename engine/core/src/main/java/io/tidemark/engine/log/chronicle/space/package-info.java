// SPDX-License-Identifier: Apache-2.0
/** Decides how much of the volume the logs may fill, and allocates their disk blocks. */
@NullMarked
package io.tidemark.engine.log.chronicle.space;

import org.jspecify.annotations.NullMarked;
