// SPDX-License-Identifier: Apache-2.0
/** Handlers of a node's gRPC connections. Not a public API. */
@NullMarked
package io.tidemark.engine.transport.connection.internal;

import org.jspecify.annotations.NullMarked;
