// SPDX-License-Identifier: Apache-2.0
/** The native libraries and the end of a node's process. */
@NullMarked
package io.tidemark.engine.broker.internal.process;

import org.jspecify.annotations.NullMarked;
