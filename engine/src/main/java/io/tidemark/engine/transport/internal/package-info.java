// SPDX-License-Identifier: Apache-2.0
/** Handlers and events of connections, and parts that the broker wires up. Not a public API. */
@NullMarked
package io.tidemark.engine.transport.internal;

import org.jspecify.annotations.NullMarked;
