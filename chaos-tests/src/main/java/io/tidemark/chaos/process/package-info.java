// SPDX-License-Identifier: Apache-2.0
/** Clusters of real node processes, and the operations that control them and inject faults. */
@NullMarked
package io.tidemark.chaos.process;

import org.jspecify.annotations.NullMarked;
