// SPDX-License-Identifier: Apache-2.0
/** The HTTP server for metrics and probes, with a limit on everything that a client can hold. */
@NullMarked
package io.tidemark.engine.transport.http;

import org.jspecify.annotations.NullMarked;
