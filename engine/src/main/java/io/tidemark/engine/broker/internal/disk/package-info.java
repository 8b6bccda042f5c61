// SPDX-License-Identifier: Apache-2.0
/** Locks, checks and reports the data directory. */
@NullMarked
package io.tidemark.engine.broker.internal.disk;

import org.jspecify.annotations.NullMarked;
