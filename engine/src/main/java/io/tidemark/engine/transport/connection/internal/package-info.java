// SPDX-License-Identifier: Apache-2.0
/** Handlers and events of a node's connections. Not a public API. */
@NullMarked
package io.tidemark.engine.transport.connection.internal;

import org.jspecify.annotations.NullMarked;
