// SPDX-License-Identifier: Apache-2.0
/** One log: its shared state, and the class that combines its parts. */
@NullMarked
package io.tidemark.engine.log.chronicle.internal.log;

import org.jspecify.annotations.NullMarked;
