// SPDX-License-Identifier: Apache-2.0
/** The journal, in which one fsync commits the small writes of all logs of a node. */
@NullMarked
package io.tidemark.engine.log.chronicle.journal;

import org.jspecify.annotations.NullMarked;
